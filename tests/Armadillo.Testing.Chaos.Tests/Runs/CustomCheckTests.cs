using Armadillo.Testing.Tests.Baselines;
using static Armadillo.Testing.Chaos.Tests.Runs.Nodes;

namespace Armadillo.Testing.Chaos.Tests.Runs;

public sealed class CustomCheckTests(Nodes nodes) : IClassFixture<Nodes>
{
    private readonly Store _store = new();

    private static Workload Wrong => Workload.Invariant("it is 1", (_, _) => Task.CompletedTask, (_, _) => Task.FromResult(2), n => n == 1);

    private Chaos Calm => Chaos.On(nodes.Topology);

    [Fact]
    public async Task A_run_without_faults_says_so_and_gives_its_history()
    {
        var report = await Calm.Run(_store.Set).CheckAsync(Once, Quick);

        Assert.Contains("\nNo fault was applied.\n", report.ToString(), StringComparison.Ordinal);
        Assert.Equal(report.SucceededCount, report.GetHistory<ChaosSetCommand, object>().Count);
        Assert.Equal(
            "The workload records a History<ChaosSetCommand, Object>, not a History<String, Int32>.",
            Assert.Throws<InvalidOperationException>(report.GetHistory<string, int>).Message);
    }

    [Fact]
    public async Task A_checker_of_the_test_gets_the_history_with_the_last_reads()
    {
        var workload = Workload.Custom<string, int>(
            next: _ => "next",
            invoke: (client, _, _) => Task.FromResult(client.Number),
            check: history => CheckResult.Violated(
                $"There are {history.Count(operation => operation.Input == "last")} last reads.", history, [history.Count - 1]),
            kind: input => input,
            lastReads: ["last"]);

        var report = await FailAsync(Calm.Run(workload, clients: 3));

        Assert.Equal((ChaosVerdict.Violated, "There are 3 last reads."), (report.Verdict, report.Summary));
        Assert.Matches(@"client (\d): last -> \1$", Assert.Single(report.Evidence));
    }

    [Fact]
    public async Task An_added_checker_must_agree_and_gives_no_verdict_if_it_throws_or_hangs()
    {
        var release = new TaskCompletionSource<CheckResult>();

        var passed = await RunAsync(_ => CheckResult.Valid("Mine too."), Quick);
        var violated = await RunAsync(history => CheckResult.Violated("Not mine.", history, []), Quick);
        var throwing = await RunAsync(_ => throw new FormatException("typo"), Quick);
        var hanging = await RunAsync(_ => release.Task.Result, Quick with { Limits = new() { Timeout = TimeSpan.FromMilliseconds(50) } });
        release.SetResult(CheckResult.Valid("Late."));

        Assert.EndsWith("no invented one. Mine too.", passed.Summary, StringComparison.Ordinal);
        Assert.Equal((ChaosVerdict.Violated, "Not mine."), (violated.Verdict, violated.Summary));
        Assert.Equal((ChaosVerdict.Inconclusive, "The test's checker threw FormatException: typo"), (throwing.Verdict, throwing.Summary));
        Assert.StartsWith("The test's checker did not return", hanging.Summary, StringComparison.Ordinal);
        Assert.Throws<InvalidOperationException>(() => _store.Set.WithCheck<int, int>(_ => CheckResult.Valid("Never called.")));

        Task<ChaosReport> RunAsync(Func<History<ChaosSetCommand, object>, CheckResult> check, ChaosOptions options) =>
            JudgeAsync(Calm.Run(_store.Set.WithCheck(check)), options);
    }

    [Fact]
    public async Task An_exception_of_a_client_does_not_hide_a_violation()
    {
        var count = 0;
        var model = Model.Create(0, (int state, int _) => (state, state));
        var workload = Workload.Linearizable(
            model, _ => ++count > 1 ? throw new FormatException("no input") : 0, (_, _, _) => Task.FromResult(7), _ => "read");

        var report = await FailAsync(Calm.Run(workload, clients: 1), Quick with { RecoveryTimeout = TimeSpan.FromHours(1) });

        Assert.Equal(ChaosVerdict.Violated, report.Verdict);
        Assert.Contains("The run also ended early. no input", report.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cancellation_does_not_hide_a_violation()
    {
        using var cancellation = new CancellationTokenSource();
        var chaos = Calm.With(Do("cancelling", cancellation.Cancel)).Run(Wrong);

        var failure = await Assert.ThrowsAsync<ChaosException>(() => chaos.CheckAsync(Once, Quick, cancellation.Token));

        Assert.Equal(ChaosVerdict.Violated, failure.Report.Verdict);
    }

    [Fact]
    public async Task A_crash_does_not_hide_a_violation()
    {
        await using var tests = new TestSeries<Nodes>(() => new Nodes());
        ChaosException? failure = null;

        var (_, problems) = await tests.TryRunAsync(
            async () =>
            {
                using var process = System.Diagnostics.Process.GetProcessById(tests.Fixture["proxy"].ProcessId!.Value);
                var chaos = Chaos.On(tests.Fixture.Topology).With(Do("crashing", process.Kill)).Run(Wrong);
                failure = await Assert.ThrowsAsync<ChaosException>(
                    () => chaos.CheckAsync(Once, Quick with { FaultDuration = TimeSpan.FromHours(1) }));
            },
            [tests.Fixture]);

        Assert.Contains(problems, problem => problem is InstanceCrashedException);
        Assert.Equal(ChaosVerdict.Violated, failure!.Report.Verdict);
        Assert.IsType<InstanceCrashedException>(failure.InnerException);
        Assert.Matches("The run also ended early.*proxy", failure.Message);
    }

    [Fact]
    public async Task A_failover_that_leaves_the_leader_in_place_has_no_effect()
    {
        var failover = Nemesis.Failover(_ => Task.FromResult<IAsyncDisposable>(Stream.Null));

        var report = await FailAsync(Calm.With(failover).Run(_store.Set));

        Assert.Equal("No fault took effect. The leader was still node-2 afterwards.", report.Summary);
    }
}
