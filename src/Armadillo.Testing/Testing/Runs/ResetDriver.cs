using System.Diagnostics;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.Hints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>Runs each reset of a test bed: returns to a baseline, counts the time, reports the notes, and verifies the result.</summary>
/// <param name="testBed">The test bed, which the caller has to itself.</param>
/// <param name="baseline">The state to return to.</param>
/// <param name="occasion">Why the servers are reset.</param>
internal sealed class ResetDriver(TestBed testBed, TopologyBaseline baseline, ResetOccasion occasion)
{
    private Topology Topology => baseline.Topology;

    /// <summary>Resets the servers. If they do not reach the baseline, the test bed needs a replacement.</summary>
    /// <param name="addNote">Gets each unusual thing that the reset has done.</param>
    /// <param name="cancellationToken">Cancels the reset.</param>
    public async Task<ResetReport> RunAsync(Action<ResetNote> addNote, CancellationToken cancellationToken)
    {
        var begin = Stopwatch.GetTimestamp();
        var report = await Topology.CancelOnCrashAsync(ResetAsync, cancellationToken).ConfigureAwait(false);
        CountTime(report, Stopwatch.GetElapsedTime(begin));
        report.Disconnections.ForEach(action => testBed.Disconnections.Add($"{occasion.Name} {action}"));
        if (report.FreshTopologyReason is { } reason)
        {
            // The test bed names the running test itself.
            testBed.RequestReplacement(occasion.IsAfterTest ? reason : $"in {occasion.Name}: {reason}");
        }

        report.Lines.ForEach(line => addNote(new ResetNote(occasion, line)));
        var canBeVerified = !baseline.KeepsData && !testBed.NeedsReplacement;
        if (testBed.Options.VerifyReset && canBeVerified)
        {
            report.Differences = await baseline.FindDifferencesAsync(cancellationToken).ConfigureAwait(false);
        }

        if (report.Differences.Count > 0)
        {
            // Otherwise all later tests would fail with the same difference.
            testBed.RequestReplacement("it differs from its baseline after the reset");
        }

        return report;
    }

    private Task<ResetReport> ResetAsync(CancellationToken cancellationToken)
    {
        var fastPathTimeout = testBed.CleanupTimeout / 2;
        return occasion.InstancesOfTest is { } running
            ? baseline.Reset.RunAsync(running, fastPathTimeout, cancellationToken)
            : baseline.Reset.RunAfterClassAsync(fastPathTimeout, cancellationToken);
    }

    private void CountTime(ResetReport report, TimeSpan time)
    {
        if (testBed.Summary is not { } summary)
        {
            return;
        }

        var fixture = testBed.FixtureName;
        summary.CountReset(fixture, time);
        if (report.SlowReason is { } reason)
        {
            summary.AddSlowReset(fixture, HideSecrets(ExplainSlowReset(report, reason)), time);
            return;
        }

        if (!occasion.IsAfterTest)
        {
            summary.AddCost(fixture, TimeLoss.DataOfClass, time);
            return;
        }

        foreach (var cost in report.Costs)
        {
            summary.AddCost(fixture, HideSecrets(TimeLoss.OfFastPath(cost.Cause)), cost.Time);
        }

        summary.AddCost(fixture, TimeLoss.Restarts, time - report.FastPathTime);
    }

    private TimeLoss ExplainSlowReset(ResetReport report, string reason)
    {
        if (!occasion.IsAfterTest)
        {
            return report.SchemaChange == SchemaChange.None
                ? TimeLoss.OfSlowPath($"a server was restored between two classes ({reason})")
                : TimeLoss.SchemaOfClass;
        }

        var lacksStartup = report.HasTestStartedApplication && !baseline.HasStartup;
        return report.SchemaChange switch
        {
            SchemaChange.None => TimeLoss.OfSlowPath(reason),
            SchemaChange.NewTables when lacksStartup => TimeLoss.OfStartup(StartupAdvice.Hint),
            SchemaChange.NewTables => TimeLoss.OfNewTables(reason),
            _ => TimeLoss.OfSchemaChange(reason),
        };
    }

    private TimeLoss HideSecrets(TimeLoss loss) => loss with { Cause = Topology.HideSecrets(loss.Cause) };
}

/// <summary>Why servers are reset.</summary>
/// <param name="Name">Names the reset in a message.</param>
/// <param name="Cause">What the reset cleans up after.</param>
/// <param name="Author">Who has changed the servers, in a sentence that has named the cause.</param>
internal sealed record ResetOccasion(string Name, string Cause, string Author)
{
    public static ResetOccasion BetweenClasses { get; } =
        new("the reset between two classes", "the set-up of another class", "the set-up");

    public static ResetOccasion AfterCrash { get; } = new("the reset after a crash", "a crash", "it");

    /// <summary>The instances that ran when the test began; null unless the reset follows a test.</summary>
    public IReadOnlyList<Instance>? InstancesOfTest { get; private init; }

    public bool IsAfterTest => InstancesOfTest is not null;

    public static ResetOccasion AfterTest(TestIdentity test, IReadOnlyList<Instance> running) =>
        new($"the reset after {test.DisplayName}", "the test", "the test") { InstancesOfTest = running };
}

/// <summary>Something unusual that a reset has done.</summary>
/// <param name="Occasion">Why the servers were reset.</param>
/// <param name="Text">The words of the reset or of a kit. Kits do not know the occasion, and call every author "the test".</param>
internal sealed record ResetNote(ResetOccasion Occasion, string Text)
{
    public string Describe() =>
        $"cleaned up after {Occasion.Cause}: {Text.Replace("the test ", $"{Occasion.Author} ", StringComparison.Ordinal)}";
}
