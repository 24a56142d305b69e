using System.Globalization;

namespace TestRunner;

/// <summary>Says where the time of a run went. Tests run beside others, so their times include the waits for a CPU.</summary>
internal static class TimeReport
{
    private const int ShownMethods = 10;

    /// <summary>Writes the CPU time of every project and the time of every test to a directory, and prints a summary.</summary>
    public static void Write(IReadOnlyList<AssemblyRun> runs, DirectoryInfo directory)
    {
        directory.Create();
        WriteProjects(runs, Path.Combine(directory.FullName, "project-times.tsv"));
        WriteTests(runs, Path.Combine(directory.FullName, "test-times.tsv"));
    }

    private static void WriteProjects(IReadOnlyList<AssemblyRun> runs, string file)
    {
        var lines = runs.OrderByDescending(run => run.CpuTime).Select(run => $"{Format(run.CpuTime)}\t{Format(run.Duration)}\t{run.Name}");
        File.WriteAllLines(file, lines.Prepend("CPU seconds\tseconds\tproject"));
        Console.WriteLine($"The tests took {runs.Sum(run => run.CpuTime.TotalSeconds):0} s of CPU time ({file} has every project).");
    }

    private static void WriteTests(IReadOnlyList<AssemblyRun> runs, string file)
    {
        var tests = runs.SelectMany(run => run.Results, (run, result) => (Project: run.Name, Result: result)).ToList();
        var lines = tests.OrderByDescending(test => test.Result.Duration)
            .Select(test => $"{Format(test.Result.Duration)}\t{test.Project}\t{test.Result.Name.ReplaceLineEndings(" ")}");
        File.WriteAllLines(file, lines.Prepend("seconds\tproject\ttest"));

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
