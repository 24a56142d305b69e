using Armadillo.Testing.Idle;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Tests.Time;

public sealed class DebuggerClockTests
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan _break = TimeSpan.FromSeconds(70);

    private readonly ManualTime _time = new();
    private readonly DebuggerClock _clock;
    private bool _isAttached;

    public DebuggerClockTests() => _clock = new DebuggerClock(_time, () => _isAttached);

    [Fact]
    public void The_deadlines_of_the_system_use_it() => Assert.Same(DebuggerClock.Shared, Deadline.GetClock(TimeProvider.System));

    [Fact]
    public void A_break_does_not_count_but_the_time_around_it_does()
    {
        _isAttached = true;
        var deadline = new Deadlines(_clock, multiplier: 1, Deadline.Never, isDebugging: false).Within(_timeout);
        using var source = deadline.CreateTokenSource(CancellationToken.None);

        _time.Advance(TimeSpan.FromSeconds(10));
        _time.Freeze(_break);

        Assert.Equal(TimeSpan.FromSeconds(5), deadline.Remaining);
        _time.Advance(TimeSpan.FromSeconds(4.9));
        Assert.False(source.IsCancellationRequested);
        _time.Advance(TimeSpan.FromSeconds(0.2));
        Assert.True(source.IsCancellationRequested);
    }

    [Fact]
    public void A_process_that_stalls_without_a_debugger_loses_the_time()
    {
        using var source = Deadline.After(_timeout, _clock).CreateTokenSource(CancellationToken.None);

        _time.Freeze(_break);

        Assert.True(source.IsCancellationRequested);
        Assert.Equal(1, _time.CreatedTimerCount);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void A_debugger_may_attach_just_before_the_break_or_detach_during_it(bool isAttachedBefore, bool isAttachedAfter)
    {
        _isAttached = isAttachedBefore;
        using var source = Deadline.After(_timeout, _clock).CreateTokenSource(CancellationToken.None);

        _isAttached = isAttachedAfter;
        _time.Freeze(_break);

        Assert.False(source.IsCancellationRequested);
        _time.Advance(_timeout);
        Assert.True(source.IsCancellationRequested);
    }

    [Fact]
    public void It_stands_until_every_application_has_left_its_break()
    {
        using var source = Deadline.After(_timeout, _clock).CreateTokenSource(CancellationToken.None);

        _clock.Hold();
        _clock.Hold();
        _time.Advance(_break);
        _clock.Release();
        _time.Advance(_break);
        _clock.Release();
        _time.Advance(_timeout - TimeSpan.FromSeconds(1));

        Assert.False(source.IsCancellationRequested);
        _time.Advance(TimeSpan.FromSeconds(1.1));
        Assert.True(source.IsCancellationRequested);
    }

    /// <summary>With the running clock, the wait would time out at the break, or take the break for its quiet period.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task An_idle_wait_sees_the_work_that_follows_a_break(int roundOfBreak)
    {
        const int RoundOfWrite = 8;
        _isAttached = true;
        var round = 0;
        var probe = new Probe(sample =>
        {
            _time.Advance(TimeSpan.FromMilliseconds(25));
            if (++round == roundOfBreak)
            {
                _time.Freeze(_break);
            }

            sample.AddWrites("orders", round < RoundOfWrite ? "none" : "one");
        });
        var rules = new IdleRules(QuietPeriod: TimeSpan.FromMilliseconds(300), _timeout);
        var request = new IdleRequest([new WatchedProbe("db", null, probe)], rules, Deadline.After(_timeout, _clock)) { Clock = _clock };

        var result = await IdleWatch.WaitAsync(request, CancellationToken.None);

        Assert.Equal(IdleVerdict.Idle, result.Verdict);
        Assert.True(round > RoundOfWrite, $"The wait has ended in round {round}.");
    }

    private sealed class Probe(Action<ActivitySample> read) : ActivityProbe
    {
        public override Task ReadAsync(ActivitySample sample, CancellationToken cancellationToken)
        {
            read(sample);
            return Task.CompletedTask;
        }
    }
}
