using Armadillo.Testing.Chaos.Checking;
using static Armadillo.Testing.Chaos.Tests.Runs.Nodes;

namespace Armadillo.Testing.Chaos.Tests.Runs;

public sealed class ScheduleTests(Nodes nodes) : IClassFixture<Nodes>
{
    private readonly Store _store = new();
    private readonly HashSet<string> _applied = [];

    /// <summary>Loses a value when the faults b and d have both been applied.</summary>
    private Chaos Fragile => Chaos.On(nodes.Topology).Run(_store.Set, clients: 1).With([.. "abcdef".Select(name => Do($"{name}", () =>
    {
        if (_applied.Add($"{name}") && _applied.IsSupersetOf(["b", "d"]))
        {
            _store.Elements.Clear();
        }
    }))]);

    private ChaosOptions Restoring => Quick with { Seed = 5, Arrange = token => Task.Run(_applied.Clear, token) };

    [Fact]
    public async Task The_same_seed_gives_the_same_faults()
    {
        var chaos = Chaos.On(nodes.Topology).With(Nemesis.Suspend(Target.One), Nemesis.Suspend(Target.Minority)).Run(_store.Set);
        var duration = TimeSpan.FromMilliseconds(150);

        var first = await chaos.CheckAsync(duration, Quick with { Seed = 1 });
        var replayed = await chaos.CheckAsync(duration, Quick with { Replay = first.Replay });
        var part = await chaos.CheckAsync(duration, Quick with { Replay = " 1:2,5." });
        var other = await chaos.CheckAsync(duration, Quick with { Seed = 2, Replay = "1:2" });

        Assert.InRange(first.Faults.Count, 5, 15);
        Assert.Equal(Describe(first), Describe(replayed));
        Assert.Equal([Describe(first)[1], Describe(first)[4]], Describe(part));
        Assert.Equal(("1:2,5", "2"), (part.Replay, other.Replay));
        Assert.NotEqual(Describe(first), Describe(other));
    }

    [Theory]
    [InlineData("seven", "must be a seed")]
    [InlineData("7:0", "must be a seed")]
    [InlineData("7:7", "this schedule has only 6 faults")]
    public async Task A_wrong_value_of_the_variable_is_refused(string value, string message) => Assert.Contains(
        message,
        (await Assert.ThrowsAsync<FormatException>(() => Fragile.CheckAsync(Once, Quick with { Replay = value }))).Message,
        StringComparison.Ordinal);

    [Fact]
    public async Task A_schedule_is_shrunk_to_the_faults_that_matter_and_these_replay_the_failure()
    {
        var shrunk = await FailAsync(Fragile, Restoring with { ShrinkTimeout = TimeSpan.FromMinutes(5) });
        var replayed = await FailAsync(Fragile, Restoring with { Replay = shrunk.Replay });

        Assert.Equal(["b", "d"], shrunk.Faults.Select(fault => fault.Description).Order());
        Assert.Matches(@"Shrinking took \d+ runs, and left 2 faults of 6 faults.\nTo replay it, set \w+=5:\d,\d\.", shrunk.ToString());
        Assert.Equal(Describe(shrunk), Describe(replayed));
    }

    [Fact]
    public async Task Shrinking_ends_with_its_time()
    {
        var report = await FailAsync(Fragile, Restoring with { ShrinkTimeout = TimeSpan.FromTicks(1) });

        Assert.Equal((ChaosVerdict.Violated, 6), (report.Verdict, report.Faults.Count));
        Assert.Contains("The time for it has run out", report.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Data_that_stays_wrong_does_not_make_an_innocent_fault_the_cause()
    {
        var total = 100;
        var workload = Workload.Invariant(
            "the total is 100", (_, _) => Task.CompletedTask, (_, _) => Task.FromResult(total), sum => sum == 100);
        var chaos = Chaos.On(nodes.Topology).With(Do("a", () => { }), Do("b", () => total = 99), Do("c", () => { })).Run(workload);

        var report = await FailAsync(chaos, Quick with { ShrinkTimeout = TimeSpan.FromMinutes(5) });

        Assert.Equal(3, report.Faults.Count);
        Assert.Contains("a run was wrong without a fault. If the data has stayed", report.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_loss_that_needs_no_fault_blames_none()
    {
        var workload = Workload.Set(
            (client, set, value, token) => value == "1" ? Task.CompletedTask : _store.AddAsync(client, set, value, token),
            _store.ReadSetAsync);
        var chaos = Chaos.On(nodes.Topology).With(Do("a", () => { }), Do("b", () => { })).Run(workload, clients: 1);

        var report = await FailAsync(chaos, Quick with { ShrinkTimeout = TimeSpan.FromMinutes(5) });

        Assert.Contains(
            "left 2 faults of 2 faults. It stopped, because a run was wrong without", report.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_fault_that_is_left_out_keeps_its_time()
    {
        // Only the slow nemesis makes the first run last long enough for the data to go wrong by itself.
        var (start, age) = (0L, TimeSpan.FromMilliseconds(400));
        var workload = Workload.Invariant("it is young", (_, _) => Task.CompletedTask, (_, _) => Task.FromResult(IsOld()), isOld => !isOld);
        var slow = Do("slow", () => { }).Until("the data is old", _ => Task.FromResult(IsOld()));
        var chaos = Chaos.On(nodes.Topology).With(slow).Run(workload);
        var options = Quick with { Seed = 4, Arrange = _ => Task.FromResult(start = TimeProvider.System.GetTimestamp()) };

        var report = await FailAsync(chaos, options with { ShrinkTimeout = TimeSpan.FromMinutes(5) });
        var replayed = await FailAsync(chaos, options with { Replay = "4:none", FaultDuration = 2 * age });

        Assert.Contains("needs no fault", report.ToString(), StringComparison.Ordinal);
        Assert.Equal((ChaosVerdict.Violated, 0, "4:none"), (replayed.Verdict, replayed.Faults.Count, replayed.Replay));

        bool IsOld() => TimeProvider.System.GetElapsedTime(start) >= age;
    }

    [Fact]
    public async Task A_later_exception_does_not_hide_a_violation()
    {
        var runCount = 0;
        var options = Quick with
        {
            ShrinkTimeout = TimeSpan.FromMinutes(5),
            Arrange = _ => runCount++ == 0 ? Task.CompletedTask : throw new InvalidOperationException("the table exists"),
        };
        var wrong = Workload.Invariant("it is 1", (_, _) => Task.CompletedTask, (_, _) => Task.FromResult(2), value => value == 1);
        var throwing = Chaos.On(nodes.Topology).With(Do("throwing", () => throw new InvalidOperationException("not primary")));

        var inShrinking = await FailAsync(Fragile, options);
        var inNemesis = await FailAsync(throwing.Run(wrong));

        Assert.Equal((ChaosVerdict.Violated, ChaosVerdict.Violated), (inShrinking.Verdict, inNemesis.Verdict));
        Assert.Contains("InvalidOperationException: the table exists", inShrinking.ToString(), StringComparison.Ordinal);
        Assert.Contains("The run also ended early. not primary", inNemesis.ToString(), StringComparison.Ordinal);
        await Assert.ThrowsAsync<InvalidOperationException>(() => throwing.Run(_store.Set).CheckAsync(Once, Quick));
    }

    [Fact]
    public void A_reduction_keeps_exactly_the_items_that_are_needed()
    {
        for (var seed = 0; seed < 500; seed++)
        {
            var random = new Random(seed);
            List<int> items = [.. Enumerable.Range(0, random.Next(1, 30))];
            List<int> needed = [.. items.OrderBy(_ => random.Next()).Take(random.Next(1, 5)).Order()];
            var reduction = new Reduction<int>(items);

            while (reduction.Candidate is { } candidate)
            {
                Assert.NotEmpty(candidate);
                reduction.Report(needed.TrueForAll(candidate.Contains));
            }

            Assert.Equal(needed, reduction.Smallest);
        }
    }

    [Fact]
    public async Task All_wrong_options_are_named_at_once()
    {
        var options = Quick with { FaultDuration = TimeSpan.Zero, MinSuccessShare = double.NaN };

        var error = await Assert.ThrowsAsync<ArgumentException>(() => Fragile.CheckAsync(Once, options));

        Assert.Matches("^FaultDuration must be .* MinSuccessShare must be", error.Message);
        await Assert.ThrowsAsync<InvalidOperationException>(() => Chaos.On(nodes.Topology).CheckAsync(Once));
    }

    private static List<string> Describe(ChaosReport report) => [.. report.Faults.Select(fault => $"{fault.Number} {fault.Description}")];
}
