using Armadillo.Testing.Chaos;

namespace ChaosRuns;

/// <summary>These runs are short, so that the suite is: each has one fault of each nemesis. To hunt for bugs, give a run minutes.</summary>
internal static class ShortRun
{
    private const int MaxRuns = 6;

    public static TimeSpan Duration { get; } = TimeSpan.FromSeconds(1);

    public static ChaosOptions Options { get; } =
        new() { FaultDuration = TimeSpan.FromSeconds(2), OperationInterval = TimeSpan.FromMilliseconds(50) };

    /// <summary>
    /// Repeats a run until it finds a violation. A fault that lasts until the failover nearly always causes one, but on a busy machine the
    /// clients can miss the seconds in which it happens.
    /// </summary>
    public static async Task<ChaosReport> FindViolationAsync(Func<Task<ChaosReport>> runAsync, ITestOutputHelper output)
    {
        for (var run = 0; run < MaxRuns; run++)
        {
            try
            {
                output.WriteLine($"{await runAsync()}");
            }
            catch (ChaosException e) when (e.Report.Verdict == ChaosVerdict.Violated)
            {
                output.WriteLine(e.Message);
                return e.Report;
            }
        }

        throw new InvalidOperationException($"None of {MaxRuns} runs has found a violation.");
    }
}
