using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Expressions;

internal sealed class UnaryOperation(string symbol, Expression operand) : Expression(operand)
{
    /// <summary>NOT, + or -.</summary>
    public string Symbol { get; } = symbol;

    public Expression Operand { get; } = operand;

    protected override AqlValue Compute(Row row)
    {
        var value = Operand.Evaluate(row);
        return Symbol switch
        {
            "NOT" => !value.IsTrue,
            "+" => value.IsNumber ? value : value.ToNumber(),

            // A negative literal is a positive one with a sign, and must not lose digits by that.
            _ when value.Integer is { } exact => AqlValue.FromInteger(-exact),
            _ => -value.ToNumber(),
        };
    }
}

internal abstract class BinaryOperation(string symbol, Expression left, Expression right) : Expression(left, right)
{
    public string Symbol { get; } = symbol;

    public Expression Left { get; } = left;

    public Expression Right { get; } = right;
}

/// <summary>AND or OR, which give one of their operands.</summary>
internal sealed class LogicalOperation(string symbol, Expression left, Expression right) : BinaryOperation(symbol, left, right)
{
    protected override AqlValue Compute(Row row)
    {
        var first = Left.Evaluate(row);
        return first.IsTrue == (Symbol == "OR") ? first : Right.Evaluate(row);
    }
}

internal sealed class ArithmeticOperation(string symbol, Expression left, Expression right) : BinaryOperation(symbol, left, right)
{
    protected override AqlValue Compute(Row row)
    {
        var first = Left.Evaluate(row).ToNumber();
        var second = Right.Evaluate(row).ToNumber();
        return Symbol switch
        {
            "+" => first + second,
            "-" => first - second,
            "*" => first * second,
            _ when second == 0 =>
                row.Context.Warnings.Add(1562, IsConstant ? "division by zero" : $"in operator {Symbol}: division by zero"),
            "/" => first / second,
            _ => first % second,
        };
    }
}

internal sealed class RangeOperation : BinaryOperation
{
    public RangeOperation(Expression left, Expression right)
        : base("..", left, right)
    {
        CanFail = true;
    }

    /// <summary>Returns the numbers one by one, so that a loop can run over a range of any length.</summary>
    public IEnumerable<AqlValue> Enumerate(Row row) =>
        AqlArray.EnumerateRange(Left.Evaluate(row).ToInteger(), Right.Evaluate(row).ToInteger());

    /// <summary>Looks only at the bounds, so that the range can have any length.</summary>
    public bool Contains(AqlValue value, Row row)
    {
        var (from, to) = (Left.Evaluate(row).ToInteger(), Right.Evaluate(row).ToInteger());
        return value.IsNumber && double.IsInteger(value.Number)
            && value.ToInteger() >= Math.Min(from, to) && value.ToInteger() <= Math.Max(from, to);
    }

    protected override AqlValue Compute(Row row) => AqlArray.Range(Left.Evaluate(row).ToInteger(), Right.Evaluate(row).ToInteger());
}

internal sealed class Comparison(string symbol, Expression left, Expression right) : BinaryOperation(symbol, left, right)
{
    private CachedOperand? _array;

    public static bool Holds(string symbol, AqlValue left, AqlValue right, ValueOrder order) => symbol switch
    {
        "==" => ValueEquality.Instance.Equals(left, right),
        "!=" => !ValueEquality.Instance.Equals(left, right),
        "<" => order.Compare(left, right) < 0,
        "<=" => order.Compare(left, right) <= 0,
        ">" => order.Compare(left, right) > 0,
        ">=" => order.Compare(left, right) >= 0,
        "IN" => right.AsArray is { } array && array.Has(left),
        _ => right.AsArray is { } array && !array.Has(left),
    };

    protected override AqlValue Compute(Row row)
    {
        var value = Left.Evaluate(row);
        if (Symbol is not ("IN" or "NOT IN"))
        {
            return Holds(Symbol, value, Right.Evaluate(row), row.Context.Order);
        }

        if (Right is RangeOperation range)
        {
            return range.Contains(value, row) == (Symbol == "IN");
        }

        _array ??= new CachedOperand(Right);
        return Holds(Symbol, value, _array.Evaluate(row), row.Context.Order);
    }
}

/// <summary><c>condition ? whenTrue : whenFalse</c>. Without the second operand, the condition takes its place.</summary>
internal sealed class Conditional(Expression condition, Expression? whenTrue, Expression whenFalse)
    : Expression(condition, whenTrue, whenFalse)
{
    protected override AqlValue Compute(Row row)
    {
        var value = condition.Evaluate(row);
        if (!value.IsTrue)
        {
            return whenFalse.Evaluate(row);
        }

        return whenTrue?.Evaluate(row) ?? value;
    }
}
