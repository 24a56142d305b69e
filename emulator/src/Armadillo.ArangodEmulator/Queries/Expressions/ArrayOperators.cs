using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Expressions;

internal enum QuantifierKind
{
    All,
    Any,
    None,
    AtLeast,

    /// <summary>A number or a range.</summary>
    Exactly,
}

/// <summary>How many elements of an array must satisfy a condition.</summary>
internal sealed record Quantifier(QuantifierKind Kind, Expression? Count = null)
{
    public bool IsSatisfied(int matches, int total, Row row) => Kind switch
    {
        QuantifierKind.All => matches == total,
        QuantifierKind.Any => matches > 0,
        QuantifierKind.None => matches == 0,
        QuantifierKind.AtLeast => matches >= Bound(Count!, row),
        _ when Count is RangeOperation range => matches >= Bound(range.Left, row) && matches <= Bound(range.Right, row),
        _ => matches == Bound(Count!, row),
    };

    private static long Bound(Expression bound, Row row) => Math.Max(bound.Evaluate(row).ToInteger(), 0);
}

/// <summary><c>array ALL == value</c> and the like.</summary>
internal sealed class ArrayComparison : Expression
{
    private readonly string _symbol;

    public ArrayComparison(Expression left, Quantifier quantifier, string symbol, Expression right)
        : base(left, quantifier.Count, right)
    {
        Left = left;
        Quantifier = quantifier;
        Right = right;
        _symbol = symbol;
        CanFail = true;
    }

    public Expression Left { get; }

    public Quantifier Quantifier { get; }

    public Expression Right { get; }

    protected override AqlValue Compute(Row row)
    {
        var array = Left.Evaluate(row).AsArray;
        var operand = Right.Evaluate(row);
        if (array is null || (_symbol is "IN" or "NOT IN" && operand.AsArray is null))
        {
            return false;
        }

        var matches = 0;
        foreach (var item in array)
        {
            row.Context.Step();
            matches += Comparison.Holds(_symbol, item, operand, row.Context.Order) ? 1 : 0;
        }

        return Quantifier.IsSatisfied(matches, array.Count, row);
    }
}

/// <summary>What stands in the brackets of an array operator, apart from a projection.</summary>
/// <param name="Current">The variable CURRENT.</param>
/// <param name="Levels">The number of asterisks or question marks; each but the first flattens one level.</param>
internal sealed record InlineLoop(Variable Current, int Levels)
{
    public Expression? Filter { get; init; }

    public Expression? Offset { get; init; }

    public Expression? Count { get; init; }

    /// <summary>Sets CURRENT to each element that passes, and returns it.</summary>
    public IEnumerable<AqlValue> Run(AqlArray array, Row row)
    {
        var offset = Offset?.Evaluate(row).ToPosition() ?? 0;
        var count = Count?.Evaluate(row).ToPosition() ?? int.MaxValue;
        return offset < 0 ? [] : array.Flatten(Levels - 1).Where(Passes).Skip(offset).Take(count);

        bool Passes(AqlValue item)
        {
            row.Context.Step();
            row[Current] = item;
            return Filter is null || Filter.Evaluate(row).IsTrue;
        }
    }
}

/// <summary><c>source[* FILTER … LIMIT … RETURN …]</c>, or with the accessors that follow it as the projection.</summary>
internal sealed class Expansion : Expression
{
    private readonly Expression _projection;

    public Expansion(Expression source, InlineLoop loop, Expression projection)
        : base(source, loop.Filter, loop.Offset, loop.Count, projection)
    {
        Source = source;
        Loop = loop;
        _projection = projection;
        IsConstant = false;
    }

    public Expression Source { get; }

    private InlineLoop Loop { get; }

    /// <summary>Whether it only reads an attribute of each element, as in <c>source[*].a.b</c>.</summary>
    public bool IsPlainProjection => Loop is { Levels: 1, Filter: null, Count: null } && IsAttributeOfCurrent(_projection);

    protected override AqlValue Compute(Row row)
    {
        var items = Source.Evaluate(row).AsArray is { } array ? Loop.Run(array, row) : [];
        return AqlValue.Array(items.Select(_ => _projection.Evaluate(row)));
    }

    private bool IsAttributeOfCurrent(Expression expression) => expression switch
    {
        AttributeAccess access => IsAttributeOfCurrent(access.Target),
        VariableReference reference => reference.Variable == Loop.Current,
        _ => false,
    };
}

/// <summary><c>source[? quantifier FILTER …]</c></summary>
internal sealed class ArrayTest(Expression source, Quantifier quantifier, InlineLoop loop)
    : Expression(source, quantifier.Count, loop.Filter)
{
    protected override AqlValue Compute(Row row) =>
        source.Evaluate(row).AsArray is { } array
        && quantifier.IsSatisfied(loop.Run(array, row).Count(), array.Flatten(loop.Levels - 1).Count(), row);
}
