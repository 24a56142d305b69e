using System.Text.Json.Nodes;
using static Armadillo.Testing.Chaos.Tests.Checking.Registers;

namespace Armadillo.Testing.Chaos.Tests.Checking;

public sealed class EvidenceTests
{
    [Fact]
    public void Collections_inside_records_and_tuples_are_shown()
    {
        AssertShows("returned Snapshot { Balances = [60, 7] }", new Snapshot([60, 7]), new Snapshot([60, 40]));
        AssertShows("returned (\"a\", [7])", ("a", new List<int> { 7 }), ("a", new List<int> { 8 }));
    }

    [Fact]
    public void A_difference_in_the_middle_of_a_large_value_is_named()
    {
        int[] right = [.. Enumerable.Range(0, 100)];
        int[] wrong = [.. right[..50], 7777, .. right[51..]];
        var padding = new string('x', 5000);

        AssertShows("Balances[50] is 7777 instead of 50", new Snapshot(wrong), new Snapshot(right));
        AssertShows("has 99 items instead of 100; the value lacks [50]", wrong.Except([7777]).ToArray(), right);
        AssertShows("the value lacks [50]; the value also has [7777]", wrong.ToHashSet(), right.ToHashSet());
        AssertShows("[50] is 7777 instead of 50", wrong.Index().ToDictionary(), right.Index().ToDictionary());
        AssertShows("[\"a\"][50] is 7777 instead of 50", ToJson(wrong), ToJson(right));
        AssertShows("x7777x", $"{padding}7777{padding}", $"{padding}1111{padding}");

        static JsonNode ToJson(int[] values) => JsonNode.Parse($"{{\"a\":[{string.Join(',', values)}]}}")!;
    }

    [Fact]
    public void Values_that_look_the_same_are_told_apart()
    {
        AssertShows("\"a\\u000Ab\"", "a\nb", "a b");
        AssertShows("U+0430 instead of U+0061", "\u0430", "a");
        AssertShows<object>("is the Int64 1 instead of the Int32 1", 1L, 1);
        AssertShows("Amount is 2 instead of 1", new Discreet(2), new Discreet(1));
        AssertShows("00:00:00.0000001", DateTime.UnixEpoch.AddTicks(1), DateTime.UnixEpoch);
    }

    [Fact]
    public void The_evidence_has_the_write_that_a_read_has_seen_whatever_its_outcome()
    {
        Assert.Equal([0, 1], Check(Failed(Write(0, 1, "1")), Read(2, 3, "1")).Evidence);
        Assert.Equal([1, 0], Check(Read(0, 1, "1"), Write(2, 3, "1")).Evidence);
        Assert.Equal([0, 1, 2], Check(Unknown(Write(0, 1, "1")), Read(2, 3, "1"), Read(4, 5, null)).Evidence);
    }

    [Fact]
    public void The_evidence_has_the_failed_operation_that_would_explain_it()
    {
        var sum = Model.Create(0, (int total, int amount) => (total + amount, total + amount));
        Operation<int, int>[] history =
        [
            Succeeded(0, 1, 5, 0) with { Outcome = OperationOutcome.Failed },
            Succeeded(2, 3, 3, 0) with { Outcome = OperationOutcome.Failed },
            Succeeded(4, 5, 0, 5),
        ];

        Assert.Equal([0, 2], Linearizability.Check(history, sum).Evidence);
    }

    [Fact]
    public void Times_have_enough_digits_to_show_the_order()
    {
        var result = Check(Write(0, 1, "1"), Read(1, 2, null) with { Start = TimeSpan.FromMicroseconds(1020) });

        Assert.Matches(@"to 0\.00100 s, .*\n  0\.00102 s to", result.ToString());
    }

    private static CheckResult Check(params RegisterOperation[] history) => Linearizability.Check(history, Model.Register);

    private static void AssertShows<T>(string text, T returned, T valid)
    {
        var model = Model.Create(0, (int state, string _) => (state, valid));

        Assert.Contains(text, Linearizability.Check([Succeeded(0, 1, "read", returned)], model).Summary, StringComparison.Ordinal);
    }

    private sealed record Snapshot(int[] Balances);

    private sealed record Discreet(int Amount)
    {
        public override string ToString() => "an amount";
    }
}
