using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Runtime;

namespace Armadillo.ArangodEmulator.Queries.Operations;

/// <summary>A high-level operation, such as FOR or SORT. It takes rows from the operation before it as they are needed.</summary>
internal abstract class Operation
{
    /// <summary>The expressions that it evaluates for its rows.</summary>
    public abstract IEnumerable<Expression?> Expressions { get; }

    /// <summary>The variables that it sets. Null if a later filter must not run before it, as for LIMIT, COLLECT and writes.</summary>
    public virtual IEnumerable<Variable?>? Outputs => null;

    /// <summary>Evaluates and checks what must be known before the query runs.</summary>
    public virtual void Prepare(Row row)
    {
    }

    /// <summary>Yields once for each output row, with its values in <paramref name="row"/>.</summary>
    public abstract IEnumerable<Row> Run(IEnumerable<Row> input, Row row);
}
