using Armadillo.Testing.Baselines;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.TestLifetime.Steps;

/// <summary>The causes that the summary at the end of a run names.</summary>
internal static class TimeLosses
{
    public static TimeLoss NeverIdle { get; } = new(
        "the system never became idle", "The output of its first test names the ExcludeFromReset line to add.");

    public static TimeLoss Restarts { get; } = new(
        "applications or hosted services were restarted", "Restart only those that keep state in memory, and shorten their startup.");

    public static TimeLoss OfFastPath(string cause) =>
        new(cause, "Seed less data, or set TestsShareData on a fixture whose tests need no reset.");

    /// <summary>Explains a slow reset.</summary>
    public static TimeLoss Explain(ResetReport report, TopologyBaseline baseline)
    {
        if (report.HasTestStartedApplication && baseline.Startup.Remedy is { } remedy)
        {
            return new TimeLoss("the schema changed in tests that started an application", remedy);
        }

        return new TimeLoss(
            report.SlowReason ?? "the servers were replaced",
            "Create what every test needs before the baseline, in the spec's Migrations or the fixture's OnStartedAsync.");
    }
}
