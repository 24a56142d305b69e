using Armadillo.Testing.Records;
using Armadillo.Testing.Sweeps.Races;
using Armadillo.Testing.Sweeps.Tests.Simulation;

namespace Armadillo.Testing.Sweeps.Tests.Races;

public sealed class RaceSchedulerTests
{
    private const int Unbounded = 20;

    [Theory]
    [InlineData(2, 5)]
    [InlineData(3, 3)]
    public void The_search_finds_the_results_of_all_orders_within_the_bound_despite_jitter_and_a_poller(int actionCount, int maxLength)
    {
        for (var seed = 0; seed < 60; seed++)
        {
            var random = new Random(seed);
            var actions = Enumerable.Range(0, actionCount).Select(_ => CreateAction(random, random.Next(1, maxLength + 1))).ToList();
            var bound = random.Next(1, 3);

            var runs = Search(actions, bound, random, hasPoller: seed % 2 == 0);

            AssertSameResults(actions, bound, runs);
        }
    }

    [Fact]
    public void The_search_finds_the_results_of_all_orders_of_parallel_requests_and_locks()
    {
        for (var seed = 0; seed < 40; seed++)
        {
            var random = new Random(seed);
            var actions = Enumerable.Range(0, 2).Select(_ => AddLock(random, AddParallelStage(random, CreateAction(random, 1)))).ToList();

            var runs = Search(actions, Unbounded, random, hasPoller: seed % 2 == 0);

            AssertSameResults(actions, Unbounded, runs);
        }
    }

    [Fact]
    public void Orders_that_only_swap_steps_without_a_conflict_are_left_out()
    {
        Assert.Equal(["AABB", "BBAA", "ABBA", "BAAB", "ABAB", "BABA"], ListOrders("Write a, Write a", "Write a, Write a"));
        Assert.Equal(["AABB", "BBAA", "ABBA", "BAAB"], ListOrders("Read a, Write a", "Read a, Write a"));
        Assert.Equal(["AABB", "BBAA"], ListOrders("Read a, Read a", "Read a, Read a"));
        Assert.Equal(["AABB", "BBAA"], ListOrders("Write a, Write a", "Write b, Write b"));
    }

    [Fact]
    public void A_contested_check_late_in_an_action_is_tried_first()
    {
        const string Action = "Write audit, Write audit, Write audit, Read stock, Read prices, Write stock";

        var runs = Search([Parse(Action), Parse(Action)], bound: 2, new Random(1));

        Assert.Equal("A first; B before A's Write stock", runs[2].Plan.Name);
    }

    [Fact]
    public void The_name_of_an_order_keeps_its_meaning_when_the_code_gains_a_query_and_its_letters_do_not()
    {
        const string Name = "A first; B before A's Write a";

        Assert.Equal("AABBBA", Replay(Name, "Read b, Read a, Write a").Order);
        Assert.Equal("ABBAAB", Replay("ABBA", "Read b, Read a, Write a").Order);
        Assert.Equal("A's Write a", Replay(Name, "Write a, Read a, Write a").Replay.ChangedRequest);
    }

    [Fact]
    public void The_events_of_a_failure_bundle_repeat_a_run_without_servers()
    {
        Statement[][][] actions = [Parse("Lock l, Read a, Write a, Unlock l"), Parse("Lock l, Write a, Unlock l")];
        var plan = new RacePlan([new RaceStep("A"), new RaceStep("B")], "");
        var system = new SimulatedSystem(actions, new Random(1));
        var log = new RunLog(new Housekeeping());
        system.Run(new RaceScheduler(CreateKnowledge(2), plan));
        system.Trace.ForEach(entry => log.Add(entry.Event, entry.Commands));

        var repeated = new RaceScheduler(CreateKnowledge(2), plan);
        var commands = RunLog.ParseEvents(log.FormatEvents()).SelectMany(repeated.Handle).ToList();

        Assert.Equal(system.Trace.SelectMany(entry => entry.Commands), commands);
        Assert.Equal("ABAAABBB", RaceStep.Format(repeated.Steps));
        Assert.Empty(repeated.TimerDecisions);
    }

    [Fact]
    public void An_action_that_stays_silent_lets_the_other_go_on_and_the_run_says_that_a_timer_has_decided()
    {
        var scheduler = new RaceScheduler(CreateKnowledge(2), new RacePlan([new RaceStep("A"), new RaceStep("B")], ""));

        var timer = scheduler.Handle(new SweepEvent.RunStarted()).OfType<SweepCommand.SetTimer>().Single();
        var commands = scheduler.Handle(new SweepEvent.TimerElapsed(timer.Number) { At = timer.Delay });

        Assert.Contains(new SweepCommand.StartAction(1), commands);
        Assert.Equal(["A counted as waiting within the application when it was silent after its start"], scheduler.TimerDecisions);
    }

    [Fact]
    public void An_action_that_stays_silent_gets_the_request_that_only_the_other_was_known_to_send()
    {
        Statement[][][] actions = [[[new(Verb.Write, "a"), new(Verb.Write, "b")]], Parse("Lock l, Unlock l")];
        var knowledge = CreateKnowledge(2);
        knowledge.Actions[0].IsParallel = true;
        knowledge.Actions[0].Patterns.Add(SimulatedSystem.Describe(new Statement(Verb.Lock, "l"), id: 0).Pattern);

        var run = Follow(actions, knowledge, new RacePlan([new RaceStep("A"), new RaceStep("B")], ""), new Random(1), hasPoller: false);

        Assert.Equal(["A Write a", "B Lock l", "B Unlock l", "A2 Write b"], run.Steps.Select(step => $"{step.Actor} {step.Name}"));
        Assert.Equal(1, knowledge.Actions[0].Patience);
    }

    [Fact]
    public void A_step_after_which_the_code_branches_needs_no_timer_once_both_branches_are_known()
    {
        Statement[] check = [new(Verb.Read, "a"), new(Verb.Read, "b")];
        Statement[][] accepted = [check, [new(Verb.Write, "a"), new(Verb.Write, "b")]];
        Statement[][] refused = [check, [new(Verb.Write, "audit")]];
        var (knowledge, plan, random) = (CreateKnowledge(1), RacePlan.StartWith("A"), new Random(1));
        knowledge.Actions[0].IsParallel = true;

        var runs = new[] { refused, accepted, refused, accepted }.Select(branch =>
        {
            var scheduler = new RaceScheduler(knowledge, plan);
            new SimulatedSystem([branch], random).Run(scheduler);
            return scheduler;
        }).ToList();

        Assert.All(runs, run => Assert.False(run.Traffic.HasLearned));
        Assert.All(runs[2..], run => Assert.Empty(run.TimerDecisions));
    }

    private static void AssertSameResults(List<Statement[][]> actions, int bound, List<Run> runs)
    {
        var (all, found) = (BruteForce.ListResults(actions, bound), runs.Select(run => run.Result).ToHashSet());
        var stages = actions.Select(action => string.Join(", ", action.Select(stage => string.Join(" & ", stage.Select(one => one.Name)))));
        Assert.True(
            all.SetEquals(found),
            $"{string.Join(" | ", stages)} with {bound} preemptions\nMissed: {string.Join('\n', all.Except(found))}\n"
            + $"Impossible: {string.Join('\n', found.Except(all))}");
    }

    private static Statement[][] Parse(string action) =>
        [.. action.Split(", ").Select(text => new[] { new Statement(Enum.Parse<Verb>(text.Split(' ')[0]), text.Split(' ')[1]) })];

    private static Statement CreateStatement(Random random) =>
        new(random.Next(2) == 0 ? Verb.Read : Verb.Write, random.GetString("aabc", 1));

    private static Statement[][] CreateAction(Random random, int length) =>
        [.. Enumerable.Range(0, length).Select(_ => new[] { CreateStatement(random) })];

    private static Statement[][] AddParallelStage(Random random, Statement[][] action)
    {
        Statement[] stage = [CreateStatement(random) with { Table = "a" }, CreateStatement(random) with { Table = "b" }];
        return random.Next(2) == 0 ? [stage, .. action] : [.. action, stage];
    }

    private static Statement[][] AddLock(Random random, Statement[][] action) =>
        random.Next(2) == 0 ? action : [[new(Verb.Lock, "l")], .. action, [new(Verb.Unlock, "l")]];

    private static RaceKnowledge CreateKnowledge(int actionCount, bool hasPoller = false) =>
        new(new SweepTiming(), SimulatedSystem.CreateHousekeeping(hasPoller), actionCount);

    private static List<string> ListOrders(string first, string second) =>
        Search([Parse(first), Parse(second)], bound: 2, new Random(1)).ConvertAll(run => RaceStep.Format(run.Steps));

    private static (string Order, RaceReplay Replay) Replay(string only, string action)
    {
        var (replay, knowledge, random) = (new RaceReplay(only), CreateKnowledge(2), new Random(1));
        var run = Follow([Parse(action), Parse(action)], knowledge, RacePlan.StartWith(replay.First), random, hasPoller: false);
        while (replay.Continue(run.Plan, run.Steps) is { } plan)
        {
            run = Follow([Parse(action), Parse(action)], knowledge, plan, random, hasPoller: false);
        }

        return (RaceStep.Format(run.Steps), replay);
    }

    private static List<Run> Search(List<Statement[][]> actions, int bound, Random random, bool hasPoller = false)
    {
        var knowledge = CreateKnowledge(actions.Count, hasPoller);
        var orders = new RaceOrders(bound, new RaceConflicts(server => server, new Dictionary<string, TableGraph>()));
        var runs = knowledge.Actions
            .Select(action => Follow(actions, knowledge, RacePlan.StartWith($"{action.Letter}"), random, hasPoller)).ToList();
        foreach (var (index, run) in runs.Index())
        {
            orders.AddBranches(run.Plan, run.Steps, isFirst: index == 0);
        }

        while (orders.TakeNext() is { } plan)
        {
            runs.Add(Follow(actions, knowledge, plan, random, hasPoller));
            orders.AddBranches(plan, runs[^1].Steps, isFirst: false);
        }

        return runs;
    }

    private static Run Follow(IReadOnlyList<Statement[][]> actions, RaceKnowledge knowledge, RacePlan plan, Random random, bool hasPoller)
    {
        for (var attempt = 1; ; attempt++)
        {
            var (system, scheduler) = (new SimulatedSystem(actions, random) { HasPoller = hasPoller }, new RaceScheduler(knowledge, plan));
            system.Run(scheduler);
            if (!scheduler.HasDiverged && !scheduler.Traffic.HasLearned)
            {
                return new Run(plan, scheduler.Steps, BruteForce.Format(system.Tables));
            }

            Assert.True(attempt < 4, $"'{plan.Name}' could not be followed.");
        }
    }

    private sealed record Run(RacePlan Plan, List<RaceStep> Steps, string Result);
}
