using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Runtime;

namespace Armadillo.ArangodEmulator.Queries.Operations;

internal sealed class FilterOperation(Expression condition) : Operation
{
    public Expression Condition { get; } = condition;

    public override IEnumerable<Expression?> Expressions => [Condition];

    public override IEnumerable<Variable?> Outputs => [];

    public override IEnumerable<Row> Run(IEnumerable<Row> input, Row row)
    {
        foreach (var _ in input)
        {
            if (Condition.Evaluate(row).IsTrue)
            {
                yield return row;
            }
            else
            {
                row.Context.Filtered++;
            }
        }
    }
}
