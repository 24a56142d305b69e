using System.Collections.Immutable;
using static Armadillo.Testing.Chaos.Tests.Checking.Registers;

namespace Armadillo.Testing.Chaos.Tests.Checking;

public sealed class LinearizabilityTests
{
    [Fact]
    public void A_read_may_see_either_value_only_while_the_write_is_in_progress()
    {
        Assert.Equal(Verdict.Valid, Check(Write(0, 9, "1"), Read(1, 2, null), Read(3, 4, "1")).Verdict);
        Assert.Equal(Verdict.Valid, Check(Write(0, 1, "1"), Read(1, 2, null)).Verdict);
        Assert.Equal(Verdict.Violated, Check(Write(0, 1, "1"), Read(2, 3, null)).Verdict);
        Assert.Equal(Verdict.Violated, Check(Write(0, 9, "1"), Read(1, 2, "1"), Read(3, 4, null)).Verdict);
        Assert.Equal(Verdict.Valid, Check().Verdict);
    }

    [Fact]
    public void An_unknown_write_takes_effect_once_at_any_later_time_or_never()
    {
        var write = Unknown(Write(2, 3, "1"));

        Assert.Equal(Verdict.Valid, Check(write, Read(4, 5, null)).Verdict);
        Assert.Equal(Verdict.Valid, Check(write, Write(4, 5, "2"), Read(6, 7, "2"), Read(8, 9, "1")).Verdict);
        Assert.Equal(Verdict.Violated, Check(Read(0, 1, "1"), write).Verdict);
        Assert.Equal(Verdict.Violated, Check(write, Read(4, 5, "1"), Write(6, 7, "2"), Read(8, 9, "1")).Verdict);
        Assert.Equal(Verdict.Violated, Check(Failed(write), Read(4, 5, "1")).Verdict);
    }

    [Fact]
    public void Only_one_of_two_equal_swaps_is_applied()
    {
        Assert.Equal(Verdict.Valid, Check(Swap(0, 5, null, "1", true), Swap(0, 5, null, "2", false), Read(6, 7, "1")).Verdict);
        Assert.Equal(Verdict.Violated, Check(Swap(0, 5, null, "1", true), Swap(0, 5, null, "2", true)).Verdict);
    }

    [Fact]
    public void The_evidence_of_a_stale_read_is_its_write_the_write_that_it_missed_and_itself()
    {
        var result = Check(
            Write(0, 1, "1"), Write(2, 3, "2"), Read(4, 5, "2"), Write(4, 5, "9", key: "y"), Write(6, 7, "3"), Read(8, 9, "3"),
            Write(10, 11, "4"), Read(12, 13, "2"), Read(14, 15, "4"));

        Assert.Equal([1, 6, 7], result.Evidence);
        Assert.Equal(
            """
            The history is not linearizable: read x returned "2", which no order of the operations allows; "4" would have been valid.
              0.002 s to 0.003 s, client 0: write x = "2" -> ok
              0.010 s to 0.011 s, client 0: write x = "4" -> ok
              0.012 s to 0.013 s, client 0: read x -> "2"
            """,
            result.ToString().Replace(" These operations prove it:", "", StringComparison.Ordinal));
        Assert.EndsWith("prove it:", result.Summary, StringComparison.Ordinal);
    }

    [Fact]
    public void The_evidence_has_the_read_that_decides_the_order_of_concurrent_writes()
    {
        Assert.Equal([0, 1, 2, 3], Check(Write(0, 3, "1"), Write(1, 4, "2"), Read(5, 6, "2"), Read(7, 8, "1")).Evidence);
        Assert.Equal([1], Check(Write(0, 1, "1"), Read(2, 3, "invented")).Evidence);
    }

    [Fact]
    public void A_stale_read_is_found_among_hundreds_of_unknown_writes()
    {
        var history = Enumerable.Range(0, 400).SelectMany(step => new[]
        {
            Unknown(Write(10 * step, (10 * step) + 1, $"lost {step}")),
            Write((10 * step) + 2, (10 * step) + 3, $"{step}"),
            Read((10 * step) + 4, (10 * step) + 5, step % 10 == 0 ? $"lost {step}" : $"{step}"),
        }).ToArray();

        Assert.Equal(Verdict.Valid, Check(history).Verdict);
        Assert.Equal(history.Length, Check([.. history, Read(5000, 5001, "398")]).Evidence[^1]);
    }

    [Theory]
    [InlineData(20, false)]
    [InlineData(100, false)]
    [InlineData(20, true)]
    [InlineData(100, true)]
    [InlineData(1000, true)]
    [Slow]
    public void Unique_values_are_decided_for_any_number_of_clients(int clients, bool hasSwaps)
    {
        for (var seed = 0; seed < Matrix.Choose(usual: 10, inMatrix: 50); seed++)
        {
            var history = Simulate(new Random(seed), clients, hasSwaps);
            var end = (int)history.Max(operation => operation.End).TotalMilliseconds;
            var overwritten = history.First(operation => operation.Input.Action == RegisterAction.Write).Input.Value;

            var stale = Check([.. history, Write(end + 1, end + 2, "last"), Read(end + 3, end + 4, overwritten)]);

            Assert.Equal(Verdict.Valid, Check([.. history]).Verdict);
            Assert.Equal(Verdict.Violated, stale.Verdict);
            Assert.InRange(stale.Evidence.Count, 3, 6);
        }

        // Operations take effect 10 ms apart. A swap expects what a client has seen last, as in the register workload.
        static List<RegisterOperation> Simulate(Random random, int clients, bool hasSwaps)
        {
            List<RegisterOperation> history = [];
            string? state = null;
            for (var index = 0; index < 300; index++)
            {
                var (start, end) = (10 * index - random.Next(10 * clients), 10 * index + random.Next(10 * clients));
                var seen = history.Where(other => other.End.TotalMilliseconds < start && other.Output.IsApplied != false)
                    .OrderBy(other => other.End).Select(other => other.Input.Value ?? other.Output.Value).LastOrDefault();
                history.Add(random.Next(8) switch
                {
                    < 2 => Write(start, end, $"{index}"),
                    2 when hasSwaps && seen is not null => Swap(start, end, seen, $"{index}", isApplied: seen == state),
                    _ => Read(start, end, state),
                });
                state = Model.Register.Step(state, history[^1].Input).State;
            }

            return history;
        }
    }

    [Fact]
    public void More_than_64_operations_can_be_in_progress()
    {
        var reads = Enumerable.Range(0, 200).Select(value => Read(0, 1000 + value, $"{value}"));
        var writes = Enumerable.Range(0, 200).Select(value => Write(1 + (2 * value), 2 + (2 * value), $"{value}")).ToList();

        Assert.Equal(Verdict.Valid, Check([.. reads, .. writes]).Verdict);
        Assert.Equal(Verdict.Violated, Check([.. reads, .. writes.SkipLast(1)]).Verdict);
    }

    [Fact]
    public void At_a_limit_the_verdict_is_unknown_unless_another_key_is_wrong()
    {
        RegisterOperation[] hard = [.. Enumerable.Range(0, 60).Select(value => Write(0, 1, $"{value / 2}")), Read(2, 3, "invented")];
        var littleMemory = new CheckLimits { MaxMemoryBytes = 100_000 };

        var atMemory = Linearizability.Check(hard, Model.Register, littleMemory);
        var atTime = Linearizability.Check(hard, Model.Register, new() { Timeout = TimeSpan.FromMilliseconds(1) });

        Assert.Equal((Verdict.Unknown, Verdict.Unknown), (atMemory.Verdict, atTime.Verdict));
        Assert.Contains("limit of 100,000 bytes at a key with 61 operations", atMemory.Summary, StringComparison.Ordinal);
        Assert.Contains("limit of 0.001 s", atTime.Summary, StringComparison.Ordinal);
        Assert.Equal([61], Linearizability.Check([.. hard, Read(0, 1, "1", key: "y")], Model.Register, littleMemory).Evidence);
        Assert.Throws<OperationCanceledException>(() => Linearizability.Check(hard, Model.Register, null, new(canceled: true)));
    }

    [Fact]
    public void The_states_of_a_model_count_against_the_memory_limit()
    {
        var model = Model.Create("", (string text, int _) => (text + new string('x', 10_000), true));
        var history = Enumerable.Range(0, 50).Select(step => Succeeded(2 * step, (2 * step) + 1, step, true)).ToList();

        Assert.Equal(Verdict.Valid, Linearizability.Check(history, model).Verdict);
        Assert.Equal(Verdict.Unknown, Linearizability.Check(history, model, new() { MaxMemoryBytes = 1_000_000 }).Verdict);
    }

    [Fact]
    public void Collections_are_compared_by_their_content()
    {
        var list = Model.Create(ImmutableList<int>.Empty, (ImmutableList<int> items, int item) => (items.Add(item), items.ToArray()));
        var set = Model.Create(ImmutableList<int>.Empty, (ImmutableList<int> items, int item) => (items.Add(item), items.ToHashSet()));

        Assert.Equal(Verdict.Valid, Linearizability.Check(Append<int[]>([], [1], [1, 2]), list).Verdict);
        Assert.Equal(Verdict.Violated, Linearizability.Check(Append<int[]>([], [1], [2, 1]), list).Verdict);
        Assert.Equal(Verdict.Valid, Linearizability.Check(Append<HashSet<int>>([], [1], [2, 1]), set).Verdict);
        Assert.Equal(Verdict.Violated, Linearizability.Check(Append<HashSet<int>>([], [1], [2]), set).Verdict);

        static Operation<int, T>[] Append<T>(params T[] outputs) =>
            [.. outputs.Select((output, step) => Succeeded(2 * step, (2 * step) + 1, step + 1, output))];
    }

    [Fact]
    public void A_long_stretch_of_reads_can_be_cancelled()
    {
        using var cancellation = new CancellationTokenSource();
        var stepCount = 0;
        var model = Model.Create(0, (int state, int _) =>
        {
            if (++stepCount == 10)
            {
                cancellation.Cancel();
            }

            return (state, state);
        });
        var reads = Enumerable.Range(0, 1000).Select(step => Succeeded(2 * step, (2 * step) + 1, 0, 0)).ToList();

        Assert.Throws<OperationCanceledException>(
            () => Linearizability.Check(reads, model with { IsReadOnly = (_, _) => true }, null, cancellation.Token));
        Assert.Equal(10, stepCount);
    }

    [Fact]
    public void Keys_are_compared_by_their_content_or_refused()
    {
        RegisterOperation[] stale = [Write(0, 1, "1"), Read(2, 3, null)];
        var byContent = Model.Register with { Key = command => new { Table = "t", Id = command.Key.ToCharArray() } };

        Assert.Equal(Verdict.Violated, Linearizability.Check(stale, byContent).Verdict);
        Assert.Throws<ArgumentException>(() => Linearizability.Check(stale, Model.Register with { Key = _ => new Random() }));
    }

    [Fact]
    public void A_model_that_would_give_wrong_verdicts_is_refused()
    {
        Operation<int, int>[] history = [Succeeded(0, 1, 1, 1)];
        var mutating = Model.Create(new List<int>(), (List<int> items, int item) =>
        {
            items.Add(item);
            return (items, items.Count);
        });
        var byReference = Model.Create(new Random(), (Random state, int item) => (state, item));
        var notReadOnly = Model.Create(0, (int sum, int item) => (sum + item, item)) with { IsReadOnly = (_, _) => true };

        Assert.Contains("must return a new state", GetError(() => Linearizability.Check(history, mutating)), StringComparison.Ordinal);
        Assert.Contains("set StateComparer", GetError(() => Linearizability.Check(history, byReference)), StringComparison.Ordinal);
        Assert.Contains("IsReadOnly", GetError(() => Linearizability.Check(history, notReadOnly)), StringComparison.Ordinal);
        Assert.Contains("index 0 ends before it starts", GetError(() => Check(Read(2, 1, null))), StringComparison.Ordinal);

        static string GetError(Func<CheckResult> check) => Assert.ThrowsAny<Exception>(check).Message;
    }

    private static CheckResult Check(params RegisterOperation[] history) => Linearizability.Check(history, Model.Register);
}
