using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Functions;

/// <summary>Calculates with single numbers. An undefined result is null, without a warning.</summary>
internal static class NumericFunctions
{
    public static AqlFunction? Find(string name) => name switch
    {
        "ABS" => Of(Math.Abs),
        "CEIL" => Of(Math.Ceiling),
        "FLOOR" => Of(Math.Floor),
        "ROUND" => Of(static number => Math.Floor(number + 0.5)),
        "SQRT" => Of(Math.Sqrt),
        "EXP" => Of(Math.Exp),
        "EXP2" => Of(double.Exp2),
        "LOG" => Of(Math.Log),
        "LOG2" => Of(Math.Log2),
        "LOG10" => Of(Math.Log10),
        "SIN" => Of(Math.Sin),
        "COS" => Of(Math.Cos),
        "TAN" => Of(Math.Tan),
        "ASIN" => Of(Math.Asin),
        "ACOS" => Of(Math.Acos),
        "ATAN" => Of(Math.Atan),
        "RADIANS" => Of(static degrees => degrees * (Math.PI / 180)),
        "DEGREES" => Of(static radians => radians * (180 / Math.PI)),
        "ATAN2" => new(2, 2, static call => Math.Atan2(call[0].ToNumber(), call[1].ToNumber())),
        "POW" => new(2, 2, static call => Math.Pow(call[0].ToNumber(), call[1].ToNumber())),
        "PI" => new(0, 0, static _ => Math.PI),
        "RAND" or "RANDOM" => new(0, 0, static _ => Random.Shared.NextDouble()) { IsDeterministic = false },
        _ => null,
    };

    private static AqlFunction Of(Func<double, double> calculate) => AqlFunction.Unary(value => calculate(value.ToNumber()));
}
