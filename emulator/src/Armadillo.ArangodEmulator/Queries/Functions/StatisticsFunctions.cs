using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Functions;

/// <summary>Reduces an array to one value.</summary>
internal static class StatisticsFunctions
{
    public static AqlFunction? Find(string name) => name switch
    {
        "MIN" => AqlFunction.OfArray(1, 1, static (array, call) => WithoutNull(array).DefaultIfEmpty().Min(call.Context.Order)),
        "MAX" => AqlFunction.OfArray(1, 1, static (array, call) => array.DefaultIfEmpty().Max(call.Context.Order)),
        "MEDIAN" => AqlFunction.OfArray(1, 1, static (array, call) => OfSorted(array, call, Median)),
        "PERCENTILE" => AqlFunction.OfArray(2, 3, Percentile),
        _ when NumberSummary.FindResult(name) is { } result => AqlFunction.OfArray(1, 1, (array, call) => result(Summarize(array, call))),
        _ => null,
    };

    private static IEnumerable<AqlValue> WithoutNull(AqlArray array) => array.Where(static item => !item.IsNull);

    private static AqlValue NotANumber(Call call) => call.Warn(1561, "invalid arithmetic value");

    private static NumberSummary Summarize(AqlArray array, Call call)
    {
        var summary = new NumberSummary();
        foreach (var item in array)
        {
            summary.Add(item);
        }

        if (summary.IsValid || call.Name is "SUM" or "PRODUCT")
        {
            return summary;
        }

        if (call.Name is "AVERAGE" or "AVG")
        {
            call.ArrayExpected();
        }
        else
        {
            NotANumber(call);
        }

        return summary;
    }

    private static AqlValue OfSorted(AqlArray array, Call call, Func<double[], double> calculate)
    {
        if (!WithoutNull(array).All(static item => item.IsNumber))
        {
            return NotANumber(call);
        }

        var numbers = WithoutNull(array).Select(static item => item.Number).Order().ToArray();
        return numbers.Length == 0 ? AqlValue.Null : calculate(numbers);
    }

    private static double Median(double[] sorted)
    {
        var middle = sorted.Length / 2;
        return sorted.Length % 2 == 0 ? (sorted[middle - 1] + sorted[middle]) / 2 : sorted[middle];
    }

    private static AqlValue Percentile(AqlArray array, Call call)
    {
        var percent = call[1].Number;
        var method = call.Count == 3 ? call[2].AsString : "rank";
        if (!call[1].IsNumber || percent is < 0 or > 100)
        {
            return call.InvalidArgument();
        }

        return method switch
        {
            "rank" => OfSorted(array, call, sorted => AtRank(sorted, Math.Ceiling(percent * sorted.Length / 100))),
            "interpolation" => OfSorted(array, call, sorted => Interpolate(sorted, percent * (sorted.Length + 1) / 100)),
            _ => call.InvalidArgument(),
        };
    }

    private static double AtRank(double[] sorted, double rank) => sorted[Math.Clamp((int)rank, 1, sorted.Length) - 1];

    private static double Interpolate(double[] sorted, double rank)
    {
        var lower = Math.Floor(rank);
        return ((rank - lower) * (AtRank(sorted, lower + 1) - AtRank(sorted, lower))) + AtRank(sorted, lower);
    }
}
