using Armadillo.Testing.Sweeps.Tests.Simulation;

namespace Armadillo.Testing.Sweeps.Tests.Effects;

public sealed class EffectSchedulerTests
{
    [Fact]
    public void The_crashes_leave_every_combination_of_writes_that_can_happen_despite_jitter_and_a_poller()
    {
        for (var seed = 0; seed < 100; seed++)
        {
            var (random, table) = (new Random(seed), 'a');
            var action = Enumerable.Range(0, random.Next(1, 4))
                .Select(_ => Enumerable.Range(0, random.Next(1, 4)).Select(_ => new Statement(Verb.Write, $"{table++}")).ToArray())
                .ToArray();
            var setting = CreateSetting(isCrash: true, hasPoller: seed % 2 == 0);
            SimulatedSystem Create() => new([action], random) { HasPoller = seed % 2 == 0 };
            var effects = Record(setting, Create);

            var states = new HashSet<string> { "" };
            foreach (var point in SweepPoint.ForCrashes(effects))
            {
                var (system, scheduler) = (Create(), new FailureScheduler(setting, point, effects, TimeSpan.Zero));
                system.Run(scheduler);
                Assert.True(scheduler.HasReachedPoint, $"Seed {seed}: {point.Id}");
                states.Add(string.Concat(system.Tables.Keys.Where(name => name.Length == 1)));
            }

            Assert.True(ListStates(action).SetEquals(states), $"Seed {seed}: {string.Join(", ", states)}");
        }
    }

    [Fact]
    public void Thirty_equal_parallel_writes_have_a_handful_of_points_with_short_names()
    {
        Statement[][] action = [[.. Enumerable.Repeat(new Statement(Verb.Write, "a"), 30)]];
        var setting = CreateSetting(isCrash: true);
        SimulatedSystem Create() => new([action], new Random(1));
        var effects = Record(setting, Create);

        var counts = SweepPoint.ForCrashes(effects).Where(point => !point.IsFolded).Select(point =>
        {
            var system = Create();
            system.Run(new FailureScheduler(setting, point, effects, TimeSpan.Zero));
            return $"{point.Id}: {system.Executed.Count}";
        });

        Assert.Equal(
            [
                "after Write a #30: 30", "after Write a: 30", "without Write a #1 to #30: 0", "without Write a #16 to #30: 15",
                "without Write a #2 to #30: 1", "without Write a #30: 29", "without Write a: 29",
            ],
            counts.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(2, 2, "")]
    [InlineData(20, 1, "no further effect followed 'after Write a' within 5 s")]
    public void After_a_lost_response_a_retry_with_a_backoff_is_awaited_for_a_stated_time(int backoff, int writeCount, string decision)
    {
        var setting = CreateSetting(isCrash: false);
        Statement[][] action = [[new(Verb.Write, "a")]];
        SimulatedSystem Create() => new([action], new Random(1)) { Backoff = TimeSpan.FromSeconds(backoff), ReturnsEarly = true };
        var effects = new List<RecordedEffect> { new(new EffectId("db", "Write a", 1), new RequestPattern("db", "Write a", "Write a")) };
        var (system, scheduler) =
            (Create(), new FailureScheduler(setting, SweepPoint.ForLostResponses(effects)[0], effects, TimeSpan.Zero));

        system.Run(scheduler);
        system.Continue(new SweepEvent.InvariantHeld());

        Assert.Equal(writeCount, system.Executed.Count(name => name == "Write a"));
        Assert.Equal(decision, string.Concat(scheduler.TimerDecisions));
    }

    [Fact]
    public void No_retry_is_awaited_when_the_caller_has_got_the_error()
    {
        var setting = CreateSetting(isCrash: false);
        SimulatedSystem Create() => new([[[new Statement(Verb.Write, "a")]]], new Random(1));
        var effects = Record(setting, Create);
        var (system, scheduler) =
            (Create(), new FailureScheduler(setting, SweepPoint.ForLostResponses(effects)[0], effects, TimeSpan.Zero));

        system.Run(scheduler);
        system.Continue(new SweepEvent.InvariantHeld());

        Assert.True(scheduler is { HasReachedPoint: true, HasActionFailed: true });
        Assert.Empty(scheduler.TimerDecisions);
    }

    private static EffectSetting CreateSetting(bool isCrash, bool hasPoller = false) =>
        new(new SweepTiming(), SimulatedSystem.CreateHousekeeping(hasPoller), "web", isCrash);

    private static List<RecordedEffect> Record(EffectSetting setting, Func<SimulatedSystem> createSystem)
    {
        var fast = new RecordingScheduler(setting, []);
        createSystem().Run(fast);
        var slow = new RecordingScheduler(setting, [.. fast.ListEffects().Where(_ => setting.IsCrash).Select(effect => effect.Id)]);
        createSystem().Run(slow);
        return slow.ListEffects();
    }

    /// <summary>A crash leaves the earlier stages, and any part of one.</summary>
    private static HashSet<string> ListStates(Statement[][] action) =>
    [
        .. from stage in Enumerable.Range(0, action.Length)
           from part in Enumerable.Range(0, 1 << action[stage].Length)
           let done = action.Take(stage).SelectMany(earlier => earlier).Concat(action[stage].Where((_, bit) => (part & (1 << bit)) != 0))
           select string.Concat(done.Select(statement => statement.Table)),
    ];
}
