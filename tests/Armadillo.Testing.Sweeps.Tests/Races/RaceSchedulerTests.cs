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
    [Slow]
    public void The_search_finds_the_results_of_all_orders_within_the_bound_despite_jitter_and_a_poller(int actionCount, int maxLength)
    {
        for (var seed = 0; seed < Matrix.Choose(usual: 20, inMatrix: 60); seed++)
        {
            var random = new Random(seed);
            var actions = Enumerable.Range(0, actionCount).Select(_ => CreateAction(random, random.Next(1, maxLength + 1))).ToList();
            var bound = random.Next(1, 3);

            var runs = Search(actions, bound, random, hasPoller: seed % 2 == 0);

            AssertSameResults(actions, bound, runs);
        }
    }

    [Fact]
    [Slow]
    public void The_search_finds_the_results_of_all_orders_of_parallel_requests_and_locks()
    {
        for (var seed = 0; seed < Matrix.Choose(usual: 15, inMatrix: 40); seed++)
        {
            var random = new Random(seed);
            var actions = Enumerable.Range(0, 2).Select(_ => AddLock(random, AddParallelStage(random, CreateAction(random, 1)))).ToList();

            var runs = Search(actions, Unbounded, random, hasPoller: seed % 2 == 0);

            AssertSameResults(actions, Unbounded, runs);
        }
    }

    [Fact]
    [Slow]
    public void The_orders_that_the_first_of_two_copies_begins_have_all_results_together_with_their_mirror_images()
    {
        for (var seed = 0; seed < Matrix.Choose(usual: 20, inMatrix: 60); seed++)
        {
            var random = new Random(seed);
            var action = CreateAction(random, random.Next(1, 6));
            List<Statement[][]> copies = [action, action];
            var bound = random.Next(1, 3);

            var runs = Search(copies, bound, random, skipsMirrorImages: true);
            var knowledge = CreateKnowledge(copies.Count, hasPoller: false);
            runs[..2].ForEach(serial => Follow(copies, knowledge, serial.Plan, random, hasPoller: false));
            var images = runs.ConvertAll(run => Follow(copies, knowledge, Mirror(run), random, hasPoller: false));

            Assert.Single(runs, run => run.Steps[0].Action == 'B');
            AssertSameResults(copies, bound, [.. runs, .. images]);
        }

        static RacePlan Mirror(Run run) => new(run.Steps.ConvertAll(step => new RaceStep(step.Actor == "A" ? "B" : "A")), run.Plan.Name);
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

    [Fact]
    public void A_serial_order_ends_beside_a_job_that_polls_on_a_timer_and_says_that_a_timer_has_decided()
    {
        var scheduler = new RaceScheduler(CreateKnowledge(2, hasPoller: true), RacePlan.StartWith("A"));

        new SimulatedSystem([Parse("Write a"), Parse("Write a")], new Random(1)) { HasPoller = true, PollsOnTimer = true }.Run(scheduler);

        Assert.Equal("AB", RaceStep.Format(scheduler.Steps));
        Assert.Equal(["the background jobs counted as held after 1 s, although polls kept coming"], scheduler.TimerDecisions);
    }

    [Fact]
    public void Every_wait_of_a_race_and_of_a_free_run_has_a_timer()
    {
        Scheduler[] schedulers =
        [
            new RaceScheduler(CreateKnowledge(2), RacePlan.StartWith("A")),
            new FreeRunScheduler(new SweepTiming(), actionCount: 2, meeting: new HashSet<RequestPattern>(), delaysCommits: false),
        ];

        foreach (var scheduler in schedulers)
        {
            var now = TimeSpan.Zero;
            var commands = scheduler.Handle(new SweepEvent.RunStarted());
            while (!commands.Contains(new SweepCommand.Finish()))
            {
                var timer = Assert.Single(commands.OfType<SweepCommand.SetTimer>());
                now += timer.Delay;
                Assert.InRange(timer.Number, 1, 1000);
                commands = scheduler.Handle(new SweepEvent.TimerElapsed(timer.Number) { At = now });
            }
        }
    }

    [Fact]
    public void Work_of_queues_in_memory_is_ordered_without_the_reads_that_conflict_with_nothing()
    {
        var load = Enumerable.Repeat(new Statement(Verb.Read, "settings"), 8).ToArray();
        Statement[] request = [.. load, new(Verb.Write, "issues"), .. load];
        Statement[][] queues =
            [[.. load, new(Verb.Read, "issues"), .. load, new(Verb.Write, "notices")], [new(Verb.Read, "issues"), .. load]];
        Statement[][] action = [.. request.Select(statement => new[] { statement })];
        var (knowledge, random) = (CreateKnowledge(2), new Random(1));
        var conflicts = new RaceConflicts(server => server, new Dictionary<string, TableGraph>());
        var sent = request.Concat(queues.SelectMany(queue => queue)).Select(statement => SimulatedSystem.Describe(statement, 0)).ToList();
        knowledge.Learn(0, sent.ConvertAll(one => new LoggedRequest(one, null, RequestFate.Completed)), hasLateWork: true);
        knowledge.Learn(1, sent.ConvertAll(one => new LoggedRequest(one, null, RequestFate.Completed)), hasLateWork: true);
        knowledge.PassingReads = new PassingReads([.. "AB".SelectMany(letter => sent.Select(one => (letter, one)))], knowledge, conflicts);
        var (orders, runs) = (new RaceOrders(maxPreemptions: 1, conflicts), new List<RaceScheduler>());

        for (var plan = RacePlan.StartWith("A"); plan is not null; plan = orders.TakeNext())
        {
            runs.Add(new RaceScheduler(knowledge, plan));
            new SimulatedSystem([action, action], random) { Queues = queues }.Run(runs[^1]);
            orders.AddBranches(plan, runs[^1].Steps, isFirst: runs.Count == 1);
        }

        Assert.All(runs, run => Assert.Equal((false, false, 8), (run.HasDiverged, run.Traffic.HasLearned, run.Steps.Count)));
        Assert.Contains(runs, run => run.Steps[1].Name == "Write issues");
        Assert.Contains("the work that A leaves to a queue counted as started when no request came for a moment", runs[0].TimerDecisions);
        Assert.Empty(knowledge.ListGaps());

        new SimulatedSystem([Parse("Write settings"), action], random).Run(new RaceScheduler(knowledge, RacePlan.StartWith("A")));
        Assert.StartsWith("the order of Write settings and the reads", Assert.Single(knowledge.ListGaps()), StringComparison.Ordinal);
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

    private static List<Run> Search(
        List<Statement[][]> actions, int bound, Random random, bool hasPoller = false, bool skipsMirrorImages = false)
    {
        var knowledge = CreateKnowledge(actions.Count, hasPoller);
        var conflicts = new RaceConflicts(server => server, new Dictionary<string, TableGraph>());
        var orders = new RaceOrders(bound, conflicts) { SkipsMirrorImages = skipsMirrorImages };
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
