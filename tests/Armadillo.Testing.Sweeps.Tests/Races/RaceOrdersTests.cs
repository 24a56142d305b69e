using Armadillo.Testing.Sweeps.Races;

namespace Armadillo.Testing.Sweeps.Tests.Races;

public sealed class RaceOrdersTests
{
    /// <summary>Each action is a string of reads and writes.</summary>
    [Fact]
    public void The_search_reaches_every_order_within_the_bound_that_differs_in_more_than_reads()
    {
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            string[] actions = [random.GetString("rrw", random.Next(1, 6)), random.GetString("rrw", random.Next(1, 6))];
            var bound = random.Next(1, 4);

            var tried = Search(actions, bound);

            var all = ListOrders(actions[0].Length, actions[1].Length).Where(order => CountPreemptions(order) <= bound);
            var missed = all.Select(order => GetConflicts(actions, order)).Except(tried.Select(order => GetConflicts(actions, order)));
            Assert.True(!missed.Any(), $"Seed {seed}: {actions[0]} and {actions[1]} with {bound} preemptions.");
            Assert.Equal(tried.Distinct(), tried);
            Assert.All(tried, order => Assert.InRange(CountPreemptions(order), 0, bound));
        }
    }

    [Fact]
    public void Fewer_preemptions_come_first_and_orders_that_only_swap_reads_are_left_out()
    {
        Assert.Equal(["AABB", "BBAA", "ABBA", "BAAB", "ABAB", "BABA"], Search(["ww", "ww"], bound: 2));
        Assert.Equal(["AABB", "BBAA", "ABBA", "BAAB"], Search(["rw", "rw"], bound: 2));
        Assert.Equal(["AAABBB", "BBBAAA"], Search(["rrr", "rrr"], bound: 2));
    }

    private static List<string> Search(string[] actions, int bound)
    {
        var orders = new RaceOrders(bound, action => actions[action - 'A'].Contains('w', StringComparison.Ordinal));
        var serial = new Queue<IReadOnlyList<RaceStep>>([[new RaceStep('A', null)], [new RaceStep('B', null)]]);
        var tried = new List<string>();
        while ((serial.Count > 0 ? serial.Dequeue() : orders.TakeNext()) is { } plan)
        {
            var steps = Run(actions, plan);
            orders.AddBranches(steps, plan.Count);
            tried.Add(RaceStep.Format(steps));
        }

        return tried;
    }

    private static List<RaceStep> Run(string[] actions, IReadOnlyList<RaceStep> plan)
    {
        var steps = new List<RaceStep>();
        int[] done = [0, 0];
        var (current, preemptions) = (plan[0].Action - 'A', 0);
        while (steps.Count < actions.Sum(action => action.Length))
        {
            var canGoOn = done[current] < actions[current].Length;
            var next = canGoOn ? current : 1 - current;
            next = steps.Count < plan.Count ? plan[steps.Count].Action - 'A' : next;
            preemptions += canGoOn && next != current ? 1 : 0;
            steps.Add(new RaceStep((char)('A' + next), null)
            {
                IsRead = actions[next][done[next]++] == 'r',
                CanBePreempted = next == current && done[1 - next] < actions[1 - next].Length,
                Preemptions = preemptions,
            });
            current = next;
        }

        return steps;
    }

    private static IEnumerable<string> ListOrders(int first, int second) => first == 0 || second == 0
        ? [new string('A', first) + new string('B', second)]
        : ListOrders(first - 1, second).Select(rest => "A" + rest).Concat(ListOrders(first, second - 1).Select(rest => "B" + rest));

    private static int CountPreemptions(string order) => Enumerable.Range(1, order.Length - 1)
        .Count(index => order[index] != order[index - 1] && order.IndexOf(order[index - 1], index) >= 0);

    /// <summary>Returns which step came first in each pair of steps of the two actions that are not both reads.</summary>
    private static string GetConflicts(string[] actions, string order)
    {
        var first = Enumerable.Range(0, order.Length).Where(index => order[index] == 'A').ToList();
        var second = Enumerable.Range(0, order.Length).Where(index => order[index] == 'B').ToList();
        return string.Concat(
            from one in first.Index()
            from other in second.Index()
            where actions[0][one.Index] == 'w' || actions[1][other.Index] == 'w'
            select one.Item < other.Item ? 'A' : 'B');
    }
}
