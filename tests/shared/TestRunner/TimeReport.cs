using System.Globalization;

namespace TestRunner;

/// <summary>Says where the time of a run went. Tests run beside others, so their times include the waits for a CPU.</summary>
internal static class TimeReport
{
    private const int ShownMethods = 10;

    /// <summary>Adds the time of every test to a file, slowest first, and prints the slowest methods.</summary>
    public static void Write(IReadOnlyList<AssemblyRun> runs, FileInfo file)
    {
        var tests = runs.SelectMany(run => run.Results, (run, result) => (Project: run.Name, Result: result)).ToList();
        var lines = tests.OrderByDescending(test => test.Result.Duration)
            .Select(test => $"{Format(test.Result.Duration)}\t{test.Project}\t{test.Result.Name.ReplaceLineEndings(" ")}");
        file.Directory!.Create();
        File.AppendAllLines(file.FullName, file.Exists ? lines : lines.Prepend("seconds\tproject\ttest"));

        Console.WriteLine($"The slowest tests, with all rows of a theory together ({file} has every test):");
        var methods = tests.GroupBy(test => (test.Project, test.Result.Method))
            .Select(rows => (rows.Key.Method, Duration: TimeSpan.FromTicks(rows.Sum(row => row.Result.Duration.Ticks))));
        foreach (var (method, duration) in methods.OrderByDescending(method => method.Duration).Take(ShownMethods))
        {
            Console.WriteLine($"{Format(duration),8} s  {method}");
        }
    }

    private static string Format(TimeSpan duration) => duration.TotalSeconds.ToString("0.00", CultureInfo.InvariantCulture);
}
