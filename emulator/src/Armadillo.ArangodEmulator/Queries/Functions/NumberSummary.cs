using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Functions;

/// <summary>Sums numbers up in the source's order of operations. Null is skipped, and any other type spoils the result.</summary>
internal sealed class NumberSummary
{
    private long _count;
    private double _sum;
    private double _product = 1;
    private double _mean;
    private double _squares;

    public bool IsValid { get; private set; } = true;

    /// <summary>Returns how a summary gives the result of a function; null for a function of another kind.</summary>
    public static Func<NumberSummary, AqlValue>? FindResult(string function)
    {
        Func<NumberSummary, double>? calculate = function switch
        {
            "SUM" => static summary => summary._sum,
            "PRODUCT" => static summary => summary._product,
            "AVERAGE" or "AVG" => static summary => summary._sum / summary._count,
            "VARIANCE_POPULATION" or "VARIANCE" => static summary => summary.Variance(summary._count),
            "VARIANCE_SAMPLE" => static summary => summary.Variance(summary._count - 1),
            "STDDEV_POPULATION" or "STDDEV" => static summary => Math.Sqrt(summary.Variance(summary._count)),
            "STDDEV_SAMPLE" => static summary => Math.Sqrt(summary.Variance(summary._count - 1)),
            _ => null,
        };
        if (calculate is null)
        {
            return null;
        }

        return summary => summary.IsValid ? calculate(summary) : AqlValue.Null;
    }

    public void Add(AqlValue value)
    {
        if (!value.IsNumber)
        {
            IsValid &= value.IsNull;
            return;
        }

        _count++;
        _sum += value.Number;
        _product *= value.Number;
        var deviation = value.Number - _mean;
        _mean += deviation / _count;
        _squares += deviation * (value.Number - _mean);
    }

    private double Variance(long divisor) => divisor > 0 ? _squares / divisor : double.NaN;
}
