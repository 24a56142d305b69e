using static Armadillo.Testing.Chaos.IsolationGuarantee;
using static Armadillo.Testing.Chaos.Tests.Transactions.TransactionHistories;

namespace Armadillo.Testing.Chaos.Tests.Transactions;

public sealed class AnomalyTests
{
    [Theory]
    [InlineData("x=7", "InventedValue", ReadUncommitted)]
    [InlineData("x+1; x=11", "DuplicateValue", ReadUncommitted)]
    [InlineData("x+1 x=", "InternalInconsistency", ReadUncommitted)]
    [InlineData("x=1 x+1", "InternalInconsistency", ReadUncommitted)]
    [InlineData("x+1; x+2; x=12; x=21", "IncompatibleOrder", ReadUncommitted)]
    [InlineData("x+1 x+2; x=2", "IncompatibleOrder GSingle", ReadUncommitted)]
    [InlineData("x+1 y+1; x+2 y+2; x=12 y=21", "G0", ReadUncommitted)]
    [InlineData("x+1 y+1; x+2 y+2; x=12; y=2", "G0 GSingle", ReadUncommitted)]
    [InlineData("!x+1; x=1; x+2; x=2", "G1a", ReadCommitted)]
    [InlineData("?x+1; x=1; x+2; x=2", "IncompatibleOrder", ReadCommitted)]
    [InlineData("x+1 x+2; x=1", "G1b GSingle", ReadCommitted)]
    [InlineData("x+1 y=1; y+1 x=1", "G1c", ReadCommitted)]
    [InlineData("x+1 y+1; x= y=1", "GSingle", SnapshotIsolation)]
    [InlineData("?x+1 y+1; x= y=1", "GSingle", SnapshotIsolation)]
    [InlineData("x+1; x= x=1", "GSingle", SnapshotIsolation)]
    [InlineData("x= x+1; x= x+2; x=12", "LostUpdate GSingle", SnapshotIsolation)]
    [InlineData("x= x+1; x= x+2", "LostUpdate G2Item", SnapshotIsolation)]
    [InlineData("x+1; y+1; x=1 y=; x= y=1", "GNonadjacent", SnapshotIsolation)]
    [InlineData("x= y+1; y= x+1", "G2Item", Serializable)]
    [InlineData("x+1; y+1; x=", "", StrictSerializable)]
    public void An_anomaly_is_named_and_violates_its_level_and_all_stronger_ones(string text, string anomalies, IsolationGuarantee level)
    {
        var history = Parse(text);

        Assert.Equal(anomalies, string.Join(' ', ListAppendChecker.FindAnomalies(history)));
        Assert.All(Enum.GetValues<IsolationGuarantee>(), other =>
            Assert.Equal(other >= level ? Verdict.Violated : Verdict.Valid, ListAppendChecker.Check(history, other).Verdict));
    }

    [Theory]
    [InlineData("x+1 x=1 x+2; x=12 y=; y+1")]
    [InlineData("?x+1 y+1; x= y=; x=1 y=1")]
    [InlineData("!x+1; ?x+2; x+3; x=3")]
    public void A_correct_history_is_strictly_serializable(string text) =>
        Assert.Equal(Verdict.Valid, ListAppendChecker.Check(Parse(text), StrictSerializable).Verdict);

    [Fact]
    public void The_message_shows_the_shortest_cycle_in_plain_words()
    {
        var history = Parse("a= b+1; b= c+1; c= a+1; x= y+1; y= x+1");

        Assert.Equal(
            """
            The transactions violate serializability with G2-item (write skew). The shortest cycle has 2 transactions:
              T1 comes before T2, because T1 read [] from x, without the 1 that T2 appended.
              T2 comes before T1, because T2 read [] from y, without the 1 that T1 appended.
            So T1 would have to come before itself. These are the transactions, starting with T1:
              0.006 s to 0.007 s, client 0: [read x, append 1 to y] -> [read x = [], append 1 to y]
              0.008 s to 0.009 s, client 0: [read y, append 1 to x] -> [read y = [], append 1 to x]
            """,
            ListAppendChecker.Check(history, Serializable).ToString());
        Assert.Equal(
            "No violation of snapshot isolation was found in 5 committed transactions with 5 reads. They show G2-item (write skew), which "
            + "that level allows.",
            ListAppendChecker.Check(history, SnapshotIsolation).Summary);
    }

    [Fact]
    public void The_evidence_of_a_stale_read_leaves_out_the_transactions_in_between() =>
        Assert.Equal([0, 3], ListAppendChecker.Check(Parse("x+1; y+1; y+2; x="), StrictSerializable).Evidence);

    [Fact]
    [Slow]
    public void A_cycle_through_50000_transactions_is_found()
    {
        const int Count = 50_000;
        var history = Enumerable.Range(0, Count).Select(index => Create(
            [ListAppendStep.Append($"{index}", 1), ListAppendStep.Read($"{(index + Count - 1) % Count}", [1])],
            OperationOutcome.Succeeded, 0, 1)).ToList();

        var result = ListAppendChecker.Check(history, ReadCommitted);

        Assert.Equal(Count, result.Evidence.Count);
        Assert.Contains("After 49,988 more steps, the cycle returns to T1.", result.Summary, StringComparison.Ordinal);
    }

    [Fact]
    public void At_the_memory_limit_the_verdict_is_unknown_unless_a_read_is_wrong()
    {
        var limits = new CheckLimits { MaxMemoryBytes = 1 };

        Assert.Equal(Verdict.Unknown, ListAppendChecker.Check(Parse("x+1; x=1"), Serializable, limits).Verdict);
        Assert.Equal(Verdict.Violated, ListAppendChecker.Check(Parse("x+1; x=1; x=7"), Serializable, limits).Verdict);
    }

    [Fact]
    public void A_history_that_would_give_a_wrong_verdict_is_refused()
    {
        var read = Parse("x=")[0];

        Assert.Contains("index 1 appends a value that is not unique", GetError(Parse("x+1; x+1")), StringComparison.Ordinal);
        Assert.Contains("a read without values", GetError([read with { Output = read.Input }]), StringComparison.Ordinal);
        Assert.Contains("other steps", GetError([read with { Output = [ListAppendStep.Read("y", [])] }]), StringComparison.Ordinal);
        Assert.Throws<ArgumentOutOfRangeException>(() => ListAppendChecker.Check([read], (IsolationGuarantee)9));

        static string GetError(List<TransactionOperation> history) =>
            Assert.Throws<ArgumentException>(() => ListAppendChecker.Check(history, Serializable)).Message;
    }
}
