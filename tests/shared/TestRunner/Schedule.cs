using System.Globalization;

namespace TestRunner;

/// <summary>Runs several assemblies at the same time, because most tests wait for servers.</summary>
internal static class Schedule
{
    private const string CpuPressureFile = "/proc/pressure/cpu";

    private static readonly TimeSpan _pressureInterval = TimeSpan.FromSeconds(2);

    public static async Task<IReadOnlyList<AssemblyRun>> RunAsync(TestHost host, IReadOnlyList<FileInfo> assemblies, int jobs)
    {
        var runs = new List<Task<AssemblyRun>>();
        foreach (var assembly in assemblies)
        {
            while (runs.FindAll(run => !run.IsCompleted) is { Count: > 0 } running
                && (running.Count >= jobs || (running.Count >= 2 && IsMachineBusy())))
            {
                Task ended = Task.WhenAny(running);
                await ended.WaitAsync(_pressureInterval, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            runs.Add(RunAndPrintAsync(host, assembly));
        }

        return await Task.WhenAll(runs);
    }

    private static async Task<AssemblyRun> RunAndPrintAsync(TestHost host, FileInfo assembly)
    {
        var run = await host.RunAsync(assembly);
        var counts = $"{run[Outcome.Passed].Count} passed, {run[Outcome.Failed].Count} failed, {run[Outcome.Skipped].Count} skipped";
        var times = $"{run.Duration.TotalSeconds:0} s, with {run.CpuTime.TotalSeconds:0} s of CPU time";
        Console.WriteLine(string.Join('\n', [$"{run.Name}: {counts} in {times}", .. run.DescribeFailures()]));
        return run;
    }

    /// <summary>
    /// Returns whether processes waited for a CPU for more than half of the last ten seconds. Servers then miss their own deadlines, and a
    /// third assembly gains nothing.
    /// </summary>
    private static bool IsMachineBusy()
    {
        try
        {
            // some avg10=12.34 avg60=…
            return double.Parse(File.ReadLines(CpuPressureFile).First().Split(' ', '=')[2], CultureInfo.InvariantCulture) > 50;
        }
        catch (IOException)
        {
            // The kernel does not measure it.
            return false;
        }
    }
}
