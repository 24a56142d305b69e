using System.Diagnostics;
using System.Globalization;

namespace Armadillo.Benchmarks.Features;

/// <summary>The times of one feature and of its reference. Prints their medians as a row of a Markdown table.</summary>
internal sealed class Comparison(string subject, string feature, string reference)
{
    private readonly Series _ours = new(feature);
    private readonly Series _theirs = new(reference);

    public static void PrintHeader() =>
        Console.WriteLine("| Kit, tables | Feature | ms | Reference | ms | Ratio |\n|---|---|---:|---|---:|---:|");

    public Task TimeOursAsync(Func<Task> work) => TimeAsync(_ours, work);

    public Task TimeTheirsAsync(Func<Task> work) => TimeAsync(_theirs, work);

    public void Print()
    {
        var comparison = _theirs.Count == 0
            ? "| |"
            : string.Create(CultureInfo.InvariantCulture, $"{reference} | {_theirs.Median:F1} | {_ours.Median / _theirs.Median:F2}");
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"| {subject} | {feature} | {_ours.Median:F1} | {comparison} |"));
    }

    private static async Task TimeAsync(Series series, Func<Task> work)
    {
        var begin = Stopwatch.GetTimestamp();
        await work();
        series.Add(Stopwatch.GetElapsedTime(begin));
    }
}
