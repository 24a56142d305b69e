using System.Numerics;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Functions;

/// <summary>Treats the numbers from 0 to 2^32 - 1 as sets of bits.</summary>
internal static class BitFunctions
{
    private const int Width = 32;

    public static AqlFunction? Find(string name) => name switch
    {
        "BIT_POPCOUNT" => Of([uint.MaxValue], static operands => BitOperations.PopCount((ulong)operands[0])),
        "BIT_NEGATE" => Of([uint.MaxValue, Width], static operands => Keep(~operands[0], operands[1])),
        "BIT_TEST" => Of([uint.MaxValue, Width - 1], static operands => IsSet(operands[0], (int)operands[1])),
        "BIT_SHIFT_LEFT" => Of([uint.MaxValue, Width, Width], static operands => Keep(operands[0] << (int)operands[1], operands[2])),
        "BIT_SHIFT_RIGHT" => Of([uint.MaxValue, Width, Width], static operands => Keep(operands[0] >> (int)operands[1], operands[2])),
        "BIT_DECONSTRUCT" => Of([uint.MaxValue], static operands => Positions(operands[0])),
        "BIT_TO_STRING" => Of([uint.MaxValue, Width], static operands => Format(operands[0], (int)operands[1])),
        "BIT_CONSTRUCT" => new(1, 1, Construct),
        "BIT_FROM_STRING" => new(1, 1, Parse),
        _ when FindOperator(name) is { } combine => new(1, 2, call => Combine(call, combine)),
        _ => null,
    };

    public static Func<long, long, long>? FindOperator(string name) => name switch
    {
        "BIT_AND" => static (left, right) => left & right,
        "BIT_OR" => static (left, right) => left | right,
        "BIT_XOR" => static (left, right) => left ^ right,
        _ => null,
    };

    public static bool IsOperand(AqlValue value, long max = uint.MaxValue) => value.IsNumber && value.Number >= 0 && value.Number <= max;

    /// <summary>Creates a function with one argument for each upper bound.</summary>
    private static AqlFunction Of(long[] bounds, Func<long[], AqlValue> calculate) => new(bounds.Length, bounds.Length, call =>
    {
        if (!call.Arguments.Zip(bounds).All(static pair => IsOperand(pair.First, pair.Second)))
        {
            return call.InvalidArgument();
        }

        return calculate([.. call.Arguments.Select(Conversions.ToInteger)]);
    });

    private static long Keep(long bits, long count) => bits & ((1L << (int)count) - 1);

    private static bool IsSet(long bits, int position) => (bits & (1L << position)) != 0;

    private static AqlValue Positions(long bits) =>
        AqlValue.Array(Enumerable.Range(0, Width).Where(position => IsSet(bits, position)).Select(static position => (AqlValue)position));

    private static string Format(long bits, int count) => Convert.ToString(bits, 2).PadLeft(Width, '0')[^count..];

    private static AqlValue Combine(Call call, Func<long, long, long> combine)
    {
        if (call.Count == 1 && call[0].AsArray is null)
        {
            return call.ArrayExpected();
        }

        var operands = call.Spread(0).Where(value => call.Count == 2 || !value.IsNull).ToList();
        if (!operands.TrueForAll(static value => IsOperand(value)))
        {
            return call.InvalidArgument();
        }

        return operands.Count == 0 ? AqlValue.Null : operands.Select(Conversions.ToInteger).Aggregate(combine);
    }

    private static AqlValue Construct(Call call)
    {
        if (call[0].AsArray is not { } positions || !positions.All(static position => IsOperand(position, Width - 1)))
        {
            return call.InvalidArgument();
        }

        return positions.Aggregate(0L, static (bits, position) => bits | (1L << position.ToPosition()));
    }

    private static AqlValue Parse(Call call)
    {
        if (call[0].AsString is not { Length: <= Width } digits || digits.AsSpan().ContainsAnyExcept('0', '1'))
        {
            return call.InvalidArgument();
        }

        return Convert.ToInt64("0" + digits, 2);
    }
}
