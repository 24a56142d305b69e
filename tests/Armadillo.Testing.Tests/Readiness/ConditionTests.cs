using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Readiness;
using Armadillo.Testing.Tests.Time;

namespace Armadillo.Testing.Tests.Readiness;

public sealed class ConditionTests : IDisposable
{
    private readonly ManualTime _time = new();
    private readonly HttpClient _http = new();
    private readonly ScriptedCondition _a = new("a");
    private readonly ScriptedCondition _b = new("b");

    public void Dispose() => _http.Dispose();

    [Theory]
    [InlineData(false, false, false, false)]
    [InlineData(true, false, false, true)]
    [InlineData(false, true, false, true)]
    [InlineData(true, true, true, true)]
    public async Task All_requires_every_condition_and_Any_requires_one(bool a, bool b, bool all, bool any)
    {
        (_a.IsMet, _b.IsMet) = (a, b);

        Assert.Equal(all, (await CheckOnceAsync(Condition.All(_a, _b))).IsMet);
        Assert.Equal(any, (await CheckOnceAsync(Condition.Any(_a, _b))).IsMet);
    }

    [Fact]
    public async Task A_combined_condition_shows_which_parts_are_not_met()
    {
        _a.IsMet = true;
        var seen = await CheckOnceAsync(Condition.All(_a, _b));

        Assert.Equal("a and b", seen.Condition);
        Assert.Equal("b: no", seen.Summary);
        Assert.Equal([true, false], seen.Parts.Select(p => p.IsMet));
        Assert.Equal("a or b", Condition.Any(_a, _b).ToString());
        Assert.Equal("a, then b (within 1.5 s)", _a.Then(_b.Within(TimeSpan.FromSeconds(1.5))).Description);
    }

    [Fact]
    public async Task Then_checks_the_second_condition_only_after_the_first_is_met()
    {
        using var wait = CreateWait(_a.Then(_b));
        var run = wait.RunAsync(Deadline.After(TimeSpan.FromMinutes(1), _time), CancellationToken.None);
        Assert.Equal((1, 0), (_a.CheckCount, _b.CheckCount));

        _a.IsMet = true;
        await StepAsync();
        Assert.Equal((2, 1), (_a.CheckCount, _b.CheckCount));

        (_a.IsMet, _b.IsMet) = (false, true);
        await StepAsync(run: run);
        var outcome = await run.WaitAsync(TimeSpan.FromMinutes(2));
        Assert.True(outcome.LastObservation.IsMet);
        Assert.Equal((2, 2), (_a.CheckCount, _b.CheckCount));
    }

    [Fact]
    public async Task Within_can_end_a_wait_before_its_deadline()
    {
        using var wait = CreateWait(Condition.All(_a.Within(TimeSpan.FromSeconds(1)), _b));
        var run = wait.RunAsync(Deadline.After(TimeSpan.FromHours(1), _time), CancellationToken.None);

        // The check after the eighth pause is the first one after a second.
        int[] pauses = [25, 38, 57, 85, 127, 190, 285, 428];
        foreach (var _ in pauses)
        {
            Assert.False(run.IsCompleted);
            await StepAsync(run, timeLimits: 2);
        }

        var outcome = await run.WaitAsync(TimeSpan.FromMinutes(2));
        Assert.True(outcome.LastObservation.HasTimedOut);
        Assert.False(outcome.LastObservation.IsMet);
        Assert.Equal(TimeSpan.FromMilliseconds(pauses.Sum()), outcome.Duration);
    }

    [Fact]
    public async Task Any_continues_when_one_of_its_conditions_times_out()
    {
        using var wait = CreateWait(Condition.Any(_a.Within(TimeSpan.FromMilliseconds(1)), _b));
        var run = wait.RunAsync(Deadline.After(TimeSpan.FromHours(1), _time), CancellationToken.None);
        await StepAsync(timeLimits: 2);
        await StepAsync(timeLimits: 2);
        Assert.False(run.IsCompleted);

        _b.IsMet = true;
        await StepAsync(run: run, timeLimits: 2);
        Assert.True((await run.WaitAsync(TimeSpan.FromMinutes(2))).LastObservation.IsMet);
    }

    [Fact]
    public async Task A_condition_met_at_its_last_check_has_not_timed_out()
    {
        using var wait = CreateWait(_a.Within(TimeSpan.FromMilliseconds(10)));
        var run = wait.RunAsync(Deadline.After(TimeSpan.FromHours(1), _time), CancellationToken.None);
        _a.IsMet = true;
        await StepAsync(run: run);

        Assert.True((await run.WaitAsync(TimeSpan.FromMinutes(2))).LastObservation is { IsMet: true, HasTimedOut: false });
    }

    [Fact]
    public async Task The_deadline_ends_the_wait_with_the_last_observation()
    {
        using var wait = CreateWait(_a);
        var run = wait.RunAsync(Deadline.After(TimeSpan.FromMilliseconds(100), _time), CancellationToken.None);

        // The first two pauses of the schedule in whole milliseconds, then the rest of the deadline.
        foreach (var pause in new[] { 25, 38, 37 })
        {
            Assert.False(run.IsCompleted);
            var before = _time.GetTimestamp();
            await StepAsync(run);
            Assert.Equal(TimeSpan.FromMilliseconds(pause), _time.GetElapsedTime(before));
        }

        var outcome = await run.WaitAsync(TimeSpan.FromMinutes(2));
        Assert.Equal(("no", false), (outcome.LastObservation.Detail, outcome.LastObservation.HasTimedOut));
        Assert.Equal(TimeSpan.FromMilliseconds(100), outcome.Duration);
    }

    [Fact]
    public async Task A_requested_check_runs_immediately()
    {
        using var wait = CreateWait(_a);
        var run = wait.RunAsync(Deadline.After(TimeSpan.FromHours(1), _time), CancellationToken.None);
        _a.IsMet = true;
        _a.RequestCheck();

        Assert.True((await run.WaitAsync(TimeSpan.FromMinutes(2))).LastObservation.IsMet);
        Assert.Equal(2, _a.CheckCount);
    }

    [Fact]
    public async Task A_check_that_throws_is_not_met_and_shows_the_innermost_message()
    {
        _a.Failure = new InvalidOperationException("outer", new IOException("connection refused"));

        var seen = await CheckOnceAsync(_a);

        Assert.Equal((false, "connection refused"), (seen.IsMet, seen.Detail));
    }

    [Fact]
    public async Task Only_changed_observations_are_reported()
    {
        var reported = new List<string>();
        using var wait = new ConditionWait(_a, null, [], _http, _time, seen => reported.Add(seen.Summary));
        var run = wait.RunAsync(Deadline.After(TimeSpan.FromHours(1), _time), CancellationToken.None);
        await StepAsync();
        await StepAsync();
        _a.IsMet = true;
        await StepAsync(run: run);
        await run.WaitAsync(TimeSpan.FromMinutes(2));

        Assert.Equal(["no", "yes"], reported);
    }

    [Fact]
    public void Disposing_a_wait_releases_all_its_probes()
    {
        CreateWait(Condition.All(_a, Condition.Any(_b.Within(TimeSpan.FromSeconds(1)), _a.Then(_b)))).Dispose();

        Assert.Equal((2, 2), (_a.ReleaseCount, _b.ReleaseCount));
    }

    [Fact]
    public async Task A_check_that_times_out_gets_more_time_at_the_next_attempt()
    {
        var condition = new SlowCondition(_time);
        using var wait = CreateWait(condition);

        await wait.RunAsync(Deadline.After(TimeSpan.FromHours(1), _time), CancellationToken.None);

        Assert.Equal([5, 10, 20], condition.Seconds);
    }

    [Fact]
    public async Task Cancelling_ends_the_wait()
    {
        using var cancellation = new CancellationTokenSource();
        using var wait = CreateWait(_a);
        var run = wait.RunAsync(Deadline.Never, cancellation.Token);

        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run.WaitAsync(TimeSpan.FromMinutes(2)));
    }

    [Fact]
    public async Task A_condition_for_one_instance_cannot_be_used_for_a_whole_topology()
    {
        using var wait = CreateWait(Condition.When("needs one", (context, _) => ValueTask.FromResult((true, context.Target.Name))));

        var outcome = await wait.RunAsync(Deadline.After(TimeSpan.Zero, _time), CancellationToken.None);

        Assert.False(outcome.LastObservation.IsMet);
        Assert.Contains("Use it as the readiness of an instance", outcome.LastObservation.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Invalid_conditions_are_rejected_on_creation()
    {
        Assert.Throws<ArgumentOutOfRangeException>(() => _a.Within(TimeSpan.Zero));
        Assert.Contains("must begin with a slash", Assert.Throws<ArgumentException>(() => Condition.Http("version")).Message, StringComparison.Ordinal);
    }

    private ConditionWait CreateWait(Condition condition) => new(condition, null, [], _http, _time, onChange: null);

    private async Task<Observation> CheckOnceAsync(Condition condition)
    {
        using var wait = CreateWait(condition);
        return (await wait.RunAsync(Deadline.After(TimeSpan.Zero, _time), CancellationToken.None)).LastObservation;
    }

    /// <summary>Advances the time by one pause and waits for the next check. Returns when the next pause has begun or the run is over.</summary>
    private async Task StepAsync(Task? run = null, int timeLimits = 1)
    {
        // Each check creates a timer for its own time limit, and one for each Within; only the timer after them is for the pause.
        var (checks, timers) = (_a.CheckCount + _b.CheckCount, _time.CreatedTimerCount + timeLimits + 1);
        _time.FireNextTimer();
        var timeout = Task.Delay(TimeSpan.FromMinutes(2));
        while (run is not { IsCompleted: true } && (_a.CheckCount + _b.CheckCount == checks || _time.CreatedTimerCount < timers || _time.ActiveTimerCount == 0))
        {
            Assert.False(timeout.IsCompleted, "no check happened");
            await Task.Yield();
        }
    }

    /// <summary>Uses up the time of each check, and is met at the third.</summary>
    private sealed class SlowCondition(ManualTime time) : Condition
    {
        public List<int> Seconds { get; } = [];

        public override string Description => "slow";

        internal override ConditionProbe CreateProbe(ConditionContext context) => new SimpleProbe(token =>
        {
            var seconds = 0;
            while (!token.IsCancellationRequested)
            {
                time.Advance(TimeSpan.FromSeconds(1));
                seconds++;
            }

            Seconds.Add(seconds);
            context.RequestCheck();
            return ValueTask.FromResult((Seconds.Count == 3, "slow"));
        });
    }
}
