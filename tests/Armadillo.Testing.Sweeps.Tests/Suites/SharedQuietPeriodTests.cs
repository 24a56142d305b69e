using Armadillo.Testing.Postgres;
using Armadillo.Testing.Sweeps.Races;
using Armadillo.Testing.Sweeps.Suites;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

/// <summary>The undisturbed runs of a suite's sweep may share one quiet period only if no action leaves work behind.</summary>
public sealed class SharedQuietPeriodTests(Stores stores, TestDatabase database) : IClassFixture<Stores>
{
    private const string LateWrite = "INSERT INTO lines DEFAULT VALUES";

    private readonly SweepCost _cost = new();
    private Func<Task> _duringReset = () => Task.CompletedTask;
    private int _callCount;

    [Fact]
    public async Task A_race_of_prompt_actions_waits_once_instead_of_five_times()
    {
        var (watched, shared) = (new SilenceCheck(sharesQuietPeriod: false), new SilenceCheck(sharesQuietPeriod: true));

        await RaceAsync(watched, _ => DepositAsync(1), _ => DepositAsync(2));
        Assert.Equal(5, _cost.WaitCount);

        await RaceAsync(shared, _ => DepositAsync(1), _ => DepositAsync(2));
        Assert.Equal((6, true), (_cost.WaitCount, shared.HasHeld));
    }

    [Fact]
    public async Task A_lost_response_keeps_the_wait_after_its_failure()
    {
        var shared = new SilenceCheck(sharesQuietPeriod: true);
        var options = new SweepOptions { RecoveryTimeout = TimeSpan.Zero };
        await DepositAsync(1);

        await EffectSweep.RunAsync(CreateHost(), CreateSubject(shared, _ => DepositAsync(1)), options, isCrash: false);

        Assert.Equal((2, true), (_cost.WaitCount, shared.HasHeld));
    }

    [Fact]
    public Task Late_work_between_two_runs_discards_them()
    {
        _duringReset = () => _callCount == 2 ? database.ExecuteAsync(LateWrite) : Task.CompletedTask;

        return AssertDiscardedAsync(_ => DepositAsync(1));
    }

    [Fact]
    public Task A_late_read_discards_them_too_because_the_reset_may_have_taken_its_work_away()
    {
        _duringReset = () => _callCount == 2 ? database.CountAsync("orders") : Task.CompletedTask;

        return AssertDiscardedAsync(_ => DepositAsync(1));
    }

    [Fact]
    public Task Late_work_that_hides_in_a_later_action_discards_them() => AssertDiscardedAsync(async _ =>
    {
        await DepositAsync(1);
        if (_callCount == 3)
        {
            await database.ExecuteAsync(LateWrite, cancellationToken: CancellationToken.None);
        }
    });

    [Fact]
    public void Late_work_in_the_shared_quiet_period_discards_them()
    {
        var shared = new SilenceCheck(sharesQuietPeriod: true);
        shared.OnReturned('A', trafficCount: 2, [], movesSequences: false);

        Assert.Throws<SweepException>(() => shared.End(trafficCount: 3));
        Assert.False(shared.HasHeld);
    }

    [Fact]
    public async Task A_sweep_with_all_its_waits_goes_on_after_late_work_and_remembers_it()
    {
        var watched = new SilenceCheck(sharesQuietPeriod: false);
        _duringReset = () => _callCount == 2 ? database.CountAsync("orders") : Task.CompletedTask;

        var result = await RaceAsync(watched, _ => DepositAsync(1), _ => DepositAsync(2));

        Assert.Equal((true, false), (result.IsComplete, watched.HasHeld));
    }

    [Fact]
    public void Only_routes_that_were_watched_and_never_late_are_tried_without_their_waits()
    {
        var routes = new PromptRoutes();

        routes.Add(["POST /a"], hasSilenceHeld: true);
        routes.Add(["POST /b"], hasSilenceHeld: false);
        routes.Add(["POST /b", "POST /c"], hasSilenceHeld: true);

        Assert.True(routes.ContainsAll(["POST /a", "POST /c"]));
        Assert.False(routes.ContainsAll(["POST /a", "POST /b"]));
        Assert.False(routes.ContainsAll(["POST /a", "POST /d"]));
    }

    private static SweepSubject CreateSubject(SilenceCheck check, params Func<CancellationToken, Task>[] actions) =>
        new(actions, Application: null, new VerdictRules()) { IsKnownToBeQuiet = true, Silence = check };

    private async Task AssertDiscardedAsync(Func<CancellationToken, Task> action)
    {
        var shared = new SilenceCheck(sharesQuietPeriod: true);

        var failure = await Assert.ThrowsAsync<SweepException>(() => RaceAsync(shared, action, action));

        Assert.StartsWith("The undisturbed runs cannot share a quiet period", failure.Message, StringComparison.Ordinal);
        Assert.False(shared.HasHeld);
    }

    private async Task<RaceSweepResult> RaceAsync(SilenceCheck check, params Func<CancellationToken, Task>[] actions)
    {
        // Npgsql reads the types of the server on its first connection.
        await database.CountAsync("orders");
        return await RaceSweep.RunAsync(CreateHost(), CreateSubject(check, actions), new RaceOptions { FreeRuns = 0 });
    }

    private async Task DepositAsync(int account)
    {
        Interlocked.Increment(ref _callCount);
        await database.ExecuteAsync("UPDATE accounts SET balance = balance + 1 WHERE id = $1", [account]);
    }

    private SweepHost CreateHost() =>
        new(new SweptServers([new SweptFixture(stores.Topology, "stores")]), ResetAsync, _ => { }, CancellationToken.None)
        {
            AdviceOnObserving = "",
            Invariant = null,
            Arrange = null,
            Cost = _cost,
        };

    private async Task ResetAsync(CancellationToken cancellationToken)
    {
        await _duringReset();
        await stores.ResetAsync(cancellationToken);
    }
}
