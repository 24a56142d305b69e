using Armadillo.Testing.Idle;

namespace Armadillo.Testing.Tests.Idle;

public sealed class ActivityHistoryTests
{
    private const int RoundLength = 25;

    private static readonly IdleRules _test = new(QuietPeriod: TimeSpan.FromMilliseconds(300), Timeout: TimeSpan.FromSeconds(15));
    private static readonly IdleRules _startup = _test with { IsStartup = true };

    [Fact]
    public void A_silent_system_is_idle_after_the_quiet_period()
    {
        var wait = Run(_test, (_, _) => { });

        Assert.Equal((IdleVerdict.Idle, 300), (wait.Verdict, wait.End));
    }

    [Fact]
    public void A_job_that_rewrites_one_row_is_awaited_to_its_end()
    {
        var wait = Run(_test, (sample, now) => Write(sample, "jobs", now % 100 == 0 && now <= 12_000));

        Assert.Equal((IdleVerdict.Idle, 12_300), (wait.Verdict, wait.End));
        Assert.Empty(wait.History.NewHeartbeats);
    }

    [Fact]
    public void An_application_that_computes_for_a_test_is_awaited_to_its_end()
    {
        var wait = Run(_test, (sample, now) => Compute(sample, now <= 12_000));

        Assert.Equal((IdleVerdict.Idle, 12_300), (wait.Verdict, wait.End));
    }

    [Fact]
    public void A_heartbeat_that_began_in_a_test_fails_the_wait_with_the_line_to_add()
    {
        var wait = Run(_test, (sample, now) => Write(sample, "leases", now % 100 == 0));

        Assert.Equal(IdleVerdict.TimedOut, wait.Verdict);
        Assert.Contains("""ExcludeFromReset = ["leases"]""", IdleAdvice.For(wait.History.ListRecentMoves()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(100, 300)]
    [InlineData(2500, 3000)]
    [InlineData(19_000, 20_000)]
    public void A_start_learns_a_heartbeat_whose_interval_is_below_the_quiet_period(int interval, int quietPeriod)
    {
        var rules = _startup with { QuietPeriod = TimeSpan.FromMilliseconds(quietPeriod) };

        var wait = Run(rules, (sample, now) => Write(sample, "leases", now > 0 && now % interval == 0));

        Assert.Equal(IdleVerdict.Idle, wait.Verdict);
        Assert.Equal(["db: leases was written"], wait.History.NewHeartbeats);
    }

    [Fact]
    public void A_known_heartbeat_hides_only_itself()
    {
        var wait = Run(_test with { Heartbeats = ["db: leases was written"] }, (sample, now) =>
        {
            Write(sample, "leases", isWritten: true);
            Write(sample, "jobs", now <= 5000);
        });

        Assert.Equal((IdleVerdict.Idle, 5300), (wait.Verdict, wait.End));
    }

    [Fact]
    public void A_start_learns_nothing_while_it_makes_progress()
    {
        var wait = Run(_startup, (sample, now) =>
        {
            sample.AddProgress("the rows", $"{Math.Min(now, 5000)}");
            Write(sample, "journal", now <= 5000);
        });

        Assert.Equal((IdleVerdict.Idle, 5300), (wait.Verdict, wait.End));
        Assert.Empty(wait.History.NewHeartbeats);
    }

    [Theory]
    [InlineData(2000)]
    [InlineData(19_000)]
    [InlineData(35_000)]
    public void The_timeout_counts_from_the_end_of_the_first_quiet_period(int lastWrite)
    {
        var rules = _test with { QuietPeriod = TimeSpan.FromSeconds(20) };

        var wait = Run(rules, (sample, now) => Write(sample, "orders", now == lastWrite || (now <= lastWrite && now % 10_000 == 0)));

        Assert.Equal((IdleVerdict.Idle, lastWrite + 20_000), (wait.Verdict, wait.End));
    }

    [Fact]
    public void Pending_work_fails_the_wait_after_the_quiet_period_and_the_timeout()
    {
        var wait = Run(_test, (sample, _) => sample.AddPending("a transaction is open"));

        Assert.Equal((IdleVerdict.TimedOut, 15_300 + RoundLength), (wait.Verdict, wait.End));
        Assert.Equal("db: a transaction is open", Assert.Single(wait.History.ListRecentMoves()).Name);
    }

    [Fact]
    public void A_poller_without_a_pool_does_not_block_the_wait()
    {
        var wait = Run(_test, (sample, now) => sample.AddConnections($"{now}"));

        Assert.Equal(IdleVerdict.Idle, wait.Verdict);
    }

    [Fact]
    public void The_time_that_a_start_waits_for_a_CPU_does_not_count()
    {
        var wait = Run(_startup, (sample, now) =>
        {
            Compute(sample, now <= 40_000);
            sample.CpuWait = TimeSpan.FromMilliseconds(now <= 40_000 ? 0.8 * RoundLength : 0);
        });

        Assert.Equal((IdleVerdict.Idle, 40_300), (wait.Verdict, wait.End));
        Assert.Empty(wait.History.NewHeartbeats);
    }

    [Fact]
    public void An_application_that_never_rests_after_its_start_has_a_heartbeat()
    {
        var wait = Run(_startup, (sample, _) => Compute(sample, isComputing: true));

        Assert.Equal(IdleVerdict.Idle, wait.Verdict);
        Assert.Equal(["worker uses the CPU"], wait.History.NewHeartbeats);
    }

    [Fact]
    public void A_stall_of_the_test_process_is_no_quiet_period()
    {
        var history = new ActivityHistory(_test);

        Assert.Equal(IdleVerdict.Undecided, history.EndRound(TimeSpan.Zero));
        Assert.Equal(IdleVerdict.Undecided, history.EndRound(TimeSpan.FromSeconds(5)));
    }

    [Fact]
    public void A_slow_first_read_is_no_part_of_the_quiet_period()
    {
        var history = new ActivityHistory(_test);
        int[] roundEnds = [2000, 2025, 2050, 2075, 2300];

        var verdicts = roundEnds.Select(end => TimeSpan.FromMilliseconds(end)).Select(now =>
        {
            history.Add("worker", new ActivitySample(), now);
            return history.EndRound(now);
        }).ToList();

        Assert.Equal(roundEnds.Length - 1, verdicts.IndexOf(IdleVerdict.Idle));
    }

    [Theory]
    [InlineData(40_000, true, 40_300)]
    [InlineData(100_000, false, 62_325)]
    public void A_start_waits_longer_for_a_seed_and_never_ends_in_the_middle_of_one(int seedEnd, bool isIdle, int end)
    {
        var growing = Run(_startup, (sample, now) =>
        {
            sample.AddProgress("the rows", $"{Math.Min(now, seedEnd)}");
            sample.AddSize("table orders", Math.Min(now, seedEnd), "orders");
        });
        var uncommitted = Run(_startup, (sample, now) =>
        {
            if (now <= seedEnd)
            {
                sample.AddPendingWrites("a transaction is open");
            }
        });

        var expected = (isIdle ? IdleVerdict.Idle : IdleVerdict.StillGrowing, end);
        Assert.Equal(expected, (growing.Verdict, growing.End));
        Assert.Equal(expected, (uncommitted.Verdict, uncommitted.End));
    }

    [Fact]
    public void Rows_that_come_and_go_are_no_seed()
    {
        var wait = Run(_startup, (sample, now) =>
        {
            sample.AddProgress("the written rows", $"{now}");
            sample.AddSize("table locks", now / RoundLength % 3, "locks");
        });

        Assert.Equal((IdleVerdict.TimedOut, 16_225), (wait.Verdict, wait.End));
    }

    private static void Write(ActivitySample sample, string table, bool isWritten)
    {
        if (isWritten)
        {
            sample.AddRecurring($"{table} was written", table);
        }
    }

    private static void Compute(ActivitySample sample, bool isComputing)
    {
        if (isComputing)
        {
            sample.AddComputing("worker");
        }
    }

    /// <summary>Runs a wait on a simulated system, which gets the milliseconds since the wait began.</summary>
    private static (IdleVerdict Verdict, int End, ActivityHistory History) Run(IdleRules rules, Action<ActivitySample, int> system)
    {
        var history = new ActivityHistory(rules);
        for (var now = 0; ; now += RoundLength)
        {
            var sample = new ActivitySample();
            system(sample, now);
            history.Add("db", sample, TimeSpan.FromMilliseconds(now));
            if (history.EndRound(TimeSpan.FromMilliseconds(now)) is var verdict and not IdleVerdict.Undecided)
            {
                return (verdict, now, history);
            }
        }
    }
}
