using Armadillo.Testing.Sweeps.Verdicts;
using static Armadillo.Testing.Sweeps.Tests.Verdicts.Sample;

namespace Armadillo.Testing.Sweeps.Tests.Verdicts;

/// <summary>Masks keep the order of keys, times and calls, and drop only that of sets.</summary>
public sealed class OrderTests
{
    [Fact]
    public void A_reference_to_the_older_of_two_new_rows_is_named()
    {
        static RunResult Create(int run, int last)
        {
            var start = 30_001_237 + (10_000 * run);
            return Run(
                [
                    Added(Table("messages", "id"), $"'id': {start}"), Added(Table("messages", "id"), $"'id': {start + 1}"),
                    .. Changed("chats", "'last': null", $"'last': {start + last}"),
                ]) with
            {
                KeyRanges = [start],
            };
        }

        var specification = Specification.Of(run => Create(run, last: 1));

        Assert.Equal("equal", specification.Decide(Create(3, last: 1)));
        Assert.Equal(
            ["KeyOrder: the rows of messages have another order by id, so chats.last may not refer to the latest"],
            specification.Summarize(Create(3, last: 0)).Accepted);
    }

    [Theory]
    [InlineData(10, 20, 20, "")]
    [InlineData(15, 15, 15, "")]
    [InlineData(20, 10, 20, "KeyOrder: the rows of log have another order by at")]
    [InlineData(10, 20, 10, "KeyOrder: members.changed is earlier than the latest log.at")]
    public void Times_keep_their_order(int first, int second, int changed, string expected)
    {
        static RunResult Create(int run, int first, int second, int changed)
        {
            string At(int milliseconds) => $"'{Noon.AddMilliseconds(milliseconds - (100 * run)):O}'";
            return Run(
            [
                Added("log", $"'consent': 'in', 'at': {At(first)}"), Added("log", $"'consent': 'out', 'at': {At(second)}"),
                .. Changed("members", "'changed': null", $"'changed': {At(changed)}"),
            ]);
        }

        var summary = Specification.Of(run => Create(run, 10, 20, 20)).Summarize(Create(3, first, second, changed));

        Assert.Equal(expected, string.Concat(summary.Accepted));
    }

    [Theory]
    [InlineData(7, "KeyOrder")]
    [InlineData(4, "equal")]
    public void A_UUID_has_a_rank_only_if_it_begins_with_the_time(int version, string verdict)
    {
        RunResult Create(int first, int second)
        {
            Guid Generate(int seconds) => version == 7 ? Guid.CreateVersion7(Noon.AddSeconds(seconds)) : Guid.NewGuid();
            return Run(
                [Added("log", $"'id': '{Generate(first)}', 'text': 'in'"), Added("log", $"'id': '{Generate(second)}', 'text': 'out'")]);
        }

        Assert.Equal(verdict, Specification.Of(_ => Create(1, 2)).Decide(Create(2, 1)));
    }

    [Fact]
    public void Calls_that_differ_only_in_generated_values_keep_their_order()
    {
        static RunResult Create(bool isReversed)
        {
            var (old, fresh) = (Guid.NewGuid(), Guid.NewGuid());
            LoggedRequest[] calls = [Call("POST", "/plans", $"{old}"), Call("POST", "/plans", $"{fresh}")];
            return Run([Added("plans", $"'old': '{old}', 'new': '{fresh}'")]).With(isReversed ? [calls[1], calls[0]] : calls);
        }

        Assert.Equal("CallOrder", Specification.Of(_ => Create(isReversed: false)).Decide(Create(isReversed: true)));
    }

    [Fact]
    public void An_array_is_a_set_only_if_the_controls_have_it_in_different_orders()
    {
        static RunResult Create(string products, string steps = "'pay', 'ship'") =>
            Run([Added("carts", $"'products': [{products}], 'steps': [{steps}]")]);
        var specification = Specification.Of(run => Create(run == 1 ? "'tea', 'pot', 'cup'" : "'cup', 'tea', 'pot'"));

        Assert.Equal("equal", specification.Decide(Create("'pot', 'cup', 'tea'")));
        Assert.Equal("WrongData", specification.Decide(Create("'pot', 'cup', 'cup'")));
        Assert.Equal("WrongData", specification.Decide(Create("'pot', 'cup', 'tea'", steps: "'ship', 'pay'")));
        Assert.Contains("Masked: the order of carts.products[].", $"{specification.Summarize(Create("1"))}", StringComparison.Ordinal);
    }

    [Fact]
    public void The_elements_of_a_set_keep_their_fields_together_and_their_links()
    {
        static RunResult Create(int[] order, int told = 0, int owner = 0)
        {
            Guid[] ids = [Guid.NewGuid(), Guid.NewGuid(), Guid.NewGuid()];
            var members = order.Select(index => $"{{ 'id': '{ids[index]}', 'owner': {(index == owner ? 7 : 8)} }}");
            return Run(
                [Added("devices", $"'members': [{string.Join(", ", members)}]"), Added("logins", $"'device': '{ids[1]}'")],
                Told(200, $"{ids[told]}"));
        }

        var specification = Specification.Of(run => Create(run == 1 ? [0, 1, 2] : [0, 2, 1]));

        Assert.Equal("equal", specification.Decide(Create([2, 1, 0])));
        Assert.Equal("WrongResponse", specification.Decide(Create([2, 1, 0], told: 2)));
        Assert.Equal("WrongData", specification.Decide(Create([2, 1, 0], owner: 1)));
    }
}
