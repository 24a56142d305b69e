using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Runtime;

namespace Armadillo.ArangodEmulator.Queries.Operations;

internal sealed class LetOperation(Variable variable, Expression value) : Operation
{
    public Variable Variable { get; } = variable;

    public Expression Value { get; } = value;

    public override IEnumerable<Expression?> Expressions => [Value];

    public override IEnumerable<Variable?> Outputs => [Variable];

    /// <summary>Sets a constant in advance, because a LIMIT or an option may use it.</summary>
    public override void Prepare(Row row)
    {
        if (Variable.IsConstant)
        {
            row[Variable] = Value.Evaluate(row);
        }
    }

    public override IEnumerable<Row> Run(IEnumerable<Row> input, Row row)
    {
        foreach (var _ in input)
        {
            row[Variable] = Value.Evaluate(row);
            yield return row;
        }
    }
}
