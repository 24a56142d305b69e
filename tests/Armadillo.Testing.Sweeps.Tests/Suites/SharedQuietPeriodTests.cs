using Armadillo.Testing.Postgres;
using Armadillo.Testing.Sweeps.Races;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

/// <summary>A wait for an idle system takes the work of another test's application for its own if that has no known servers.</summary>
[CollectionDefinition(nameof(WithoutOtherApplications), DisableParallelization = true)]
public sealed class WithoutOtherApplications;

/// <summary>The undisturbed runs of a suite's sweep may share one quiet period only if no action leaves work behind.</summary>
[Collection(nameof(WithoutOtherApplications))]
[Needs("postgres")]
public sealed class SharedQuietPeriodTests(Ledger system, TestDatabase database) : IClassFixture<Ledger>, IAsyncLifetime
{
    private const string LateWrite = "INSERT INTO lines DEFAULT VALUES";

    private readonly SweepCost _cost = new();
    private Func<Task> _duringReset = () => Task.CompletedTask;
    private int _callCount;

    /// <summary>Npgsql reads the types of the server on its first connection, which only the first run would do.</summary>
    public Task InitializeAsync() => database.CountAsync("orders");

    public Task DisposeAsync() => Task.CompletedTask;

    [Fact]
    public async Task A_race_keeps_its_waits_and_shows_that_an_action_is_over_when_it_returns()
    {
        var watched = new SilenceCheck(sharesQuietPeriod: false);

        await RaceAsync(watched, DepositAsync);

        Assert.Equal(3, _cost.WaitCount);
        Assert.True(watched.HasHeld);
    }

    [Fact]
    public async Task Lost_responses_wait_once_for_the_undisturbed_runs_and_once_after_each_failure()
    {
        var shared = new SilenceCheck(sharesQuietPeriod: true);

        await LoseResponsesAsync(shared, DepositAsync);

        Assert.Equal((2, true), (_cost.WaitCount, shared.HasHeld));
    }

    [Fact]
    public Task Late_work_between_two_runs_discards_them()
    {
        _duringReset = () => _callCount == 2 ? database.ExecuteAsync(LateWrite) : Task.CompletedTask;

        return AssertDiscardedAsync(DepositAsync);
    }

    [Fact]
    public Task A_late_read_discards_them_too_because_the_reset_may_have_taken_its_work_away()
    {
        _duringReset = () => _callCount == 2 ? database.CountAsync("orders") : Task.CompletedTask;

        return AssertDiscardedAsync(DepositAsync);
    }

    [Fact]
    public Task Late_work_that_hides_in_a_later_action_discards_them() => AssertDiscardedAsync(async token =>
    {
        await DepositAsync(token);
        if (_callCount == 2)
        {
            await database.ExecuteAsync(LateWrite, cancellationToken: token);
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
    public async Task A_race_goes_on_after_late_work_and_remembers_it()
    {
        var watched = new SilenceCheck(sharesQuietPeriod: false);
        _duringReset = () => _callCount == 2 ? database.CountAsync("orders") : Task.CompletedTask;

        var result = await RaceAsync(watched, DepositAsync);

        Assert.Equal((true, false), (result.IsComplete, watched.HasHeld));
    }

    private static SweepSubject CreateSubject(SilenceCheck check, params Func<CancellationToken, Task>[] actions) =>
        new(actions, Application: null, new VerdictRules()) { IsKnownToBeQuiet = true, Silence = check };

    private async Task AssertDiscardedAsync(Func<CancellationToken, Task> action)
    {
        var shared = new SilenceCheck(sharesQuietPeriod: true);

        var failure = await Assert.ThrowsAsync<SweepException>(() => LoseResponsesAsync(shared, action));

        Assert.StartsWith("The undisturbed runs cannot share a quiet period", failure.Message, StringComparison.Ordinal);
        Assert.False(shared.HasHeld);
    }

    private Task<RaceSweepResult> RaceAsync(SilenceCheck check, Func<CancellationToken, Task> action) =>
        RaceSweep.RunAsync(CreateHost(), CreateSubject(check, action, action), new RaceOptions { FreeRuns = 0 });

    private Task<SweepSummary> LoseResponsesAsync(SilenceCheck check, Func<CancellationToken, Task> action) => EffectSweep
        .RunAsync(CreateHost(), CreateSubject(check, action), new SweepOptions { RecoveryTimeout = TimeSpan.Zero }, isCrash: false);

    private async Task DepositAsync(CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _callCount);
        await database.ExecuteAsync("UPDATE accounts SET balance = balance + 1 WHERE id = 1", cancellationToken: cancellationToken);
    }

    private SweepHost CreateHost() =>
        new(new SweptServers([new SweptFixture(system.Topology, "stores")]), ResetAsync, _ => { }, CancellationToken.None)
        {
            AdviceOnObserving = "",
            Invariant = null,
            Arrange = null,
            Cost = _cost,
        };

    private async Task ResetAsync(CancellationToken cancellationToken)
    {
        await _duringReset();
        await system.ResetAsync(cancellationToken);
    }
}
