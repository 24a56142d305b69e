using Armadillo.Testing.Baselines;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.TestLifetime.Steps;

/// <summary>The causes that the summary at the end of a run names.</summary>
internal static class TimeLosses
{
    private const string Option = nameof(TestOptions.BaselineAfterStartup);

    public static TimeLoss ChangingApplications { get; } = new(
        "the tests started applications with different settings or services, which may have different migrations",
        "Give each of them a fixture of its own, or put the migrations into the spec's Migrations.");

    public static TimeLoss NeverIdle { get; } = new(
        "the system never became idle", "The output of its first test names the ExcludeFromReset line to add.");

    /// <summary>Explains a slow reset.</summary>
    /// <param name="report">The reset.</param>
    /// <param name="baseline">The baseline.</param>
    /// <param name="obstacle">Why the startup in this test is not in the baseline.</param>
    public static TimeLoss Explain(ResetReport report, TopologyBaseline baseline, string? obstacle)
    {
        if (obstacle is not null)
        {
            return new TimeLoss(
                obstacle, $"{Option} needs a startup that comes first in its test, and leaves its own schema alone.");
        }

        if (report.HasTestStartedApplication && baseline.Startup is null && baseline.CanAddStartup)
        {
            return new TimeLoss(
                "the schema changed in tests that started an application",
                $"If it migrates at startup, set {Option} = true on the fixture.");
        }

        return new TimeLoss(
            report.SlowReason ?? "the servers were replaced",
            "Create what every test needs before the baseline, in the spec's Migrations or the fixture's OnStartedAsync.");
    }
}
