using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Agency;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Time;

namespace Armadillo.Testing.ArangoDb.Tests.Agency;

public sealed class OperationsTests : IAsyncLifetime
{
    private static readonly AgencyPath Key = "testing/key";
    private readonly Lab _lab = new();
    private ArangoAgency _arango = null!;

    private IAgency Agency => _arango.Agency;

    public async Task InitializeAsync() => _arango = await _lab.Starter.StartAsync(Lab.Agency with { Agents = 1 });

    public async Task DisposeAsync()
    {
        await _arango.DisposeAsync();
        await _lab.DisposeAsync();
    }

    [Fact]
    public async Task Several_transactions_are_sent_in_one_request()
    {
        var version = (int?)await Agency.ReadAsync(AgencyPath.Target / "Version") ?? 0;
        await using var changes = Agency.WatchAsync(Key).GetAsyncEnumerator();
        Assert.True(await changes.MoveNextAsync());

        Assert.Equal(
            [true, false, true, true],
            await Agency.TransactAsync([new([Key.Set(1)]), new([Key.Set(2)], Key.Is(0)), new([Key.Set(3)], Key.Is(1)), new([(AgencyPath.Target / "x").Set(true)])]));

        Assert.Equal(3, (int?)await Agency.ReadAsync(Key));
        Assert.Equal(version + 1, (int?)await Agency.ReadAsync(AgencyPath.Target / "Version"));
        Assert.True(await changes.MoveNextAsync());
        var first = changes.Current.Index;
        Assert.True(await changes.MoveNextAsync());
        Assert.Equal(first + 1, changes.Current.Index);
        Assert.Empty(await Agency.TransactAsync([]));
    }

    [Fact]
    public async Task Each_operation_changes_the_store_and_notifies_watchers()
    {
        (AgencyOperation Operation, string? Expected)[] steps =
        [
            (Key.Set(5), "5"),
            (Key.Increment(), "6"),
            (Key.Decrement(step: 4), "2"),
            (Key.Push("a"), """["a"]"""),
            (Key.Prepend("b"), """["b","a"]"""),
            (Key.Push(new JsonObject { ["c"] = 1 }), """["b","a",{"c":1}]"""),
            (Key.Replace(new JsonObject { ["c"] = 1 }, "a"), """["b","a","a"]"""),
            (Key.EraseAt(0), """["a","a"]"""),
            (Key.PushQueue("d", length: 2), """["a","d"]"""),
            (Key.Push("e"), """["a","d","e"]"""),
            (Key.Erase("d"), """["a","e"]"""),
            (Key.Pop(), """["a"]"""),
            (Key.Shift(), "[]"),
            (Key.Delete(), null),
            (Key.ReadLock("me"), """["me"]"""),
            (Key.ReadLock("you"), """["me","you"]"""),
            (Key.ReadUnlock("me"), """["you"]"""),
            (Key.ReadUnlock("you"), null),
            (Key.WriteLock("me"), "\"me\""),
            (Key.WriteUnlock("me"), null),
            ((Key / "below").Set(true), """{"below":true}"""),
        ];
        await using var changes = Agency.WatchAsync(Key).GetAsyncEnumerator();
        Assert.True(await changes.MoveNextAsync());
        Assert.Null(changes.Current.Value);

        foreach (var (operation, expected) in steps)
        {
            Assert.True(await Agency.WriteAsync([operation]), operation.ToString());
            Assert.Equal(expected, (await Agency.ReadAsync(Key))?.ToJsonString());
            Assert.True(await changes.MoveNextAsync());
            Assert.Equal(expected, changes.Current.Value?.ToJsonString());
        }
    }

    [Fact]
    public async Task Changes_of_the_whole_tree_are_reported()
    {
        await using var changes = Agency.WatchAsync(AgencyPath.Root).GetAsyncEnumerator();
        Assert.True(await changes.MoveNextAsync());

        await Agency.WriteAsync([Key.Set("first")]);
        Assert.True(await changes.MoveNextAsync());
        var firstChange = changes.Current;
        await Agency.WriteAsync([Key.Set("second")]);
        Assert.True(await changes.MoveNextAsync());

        Assert.Equal("first", firstChange.Value!["testing"]!["key"]!.ToString());
        Assert.Equal("second", changes.Current.Value!["testing"]!["key"]!.ToString());
    }

    [Fact]
    public async Task Each_precondition_holds_and_fails_when_it_should()
    {
        AgencyPath list = "testing/list", locked = "testing/locked", absent = "testing/absent";
        await Agency.WriteAsync([Key.Set("old"), list.Set(new JsonArray(1, 2)), locked.WriteLock("me")]);

        await HoldsAsync(Key.Is("old"), Key.IsNot("new"), Key.Exists(), absent.IsAbsent(), list.IsArray(), list.Contains(1), list.Lacks(3), absent.Lacks(3));
        await HoldsAsync(list.LacksAll([3, 4]), locked.IsWriteLockedBy("me"), absent.CanReadLock("me"), absent.CanWriteLock("me"));
        AgencyPrecondition[] failing =
        [
            Key.Is("new"), Key.IsNot("old"), Key.IsAbsent(), absent.Exists(), Key.IsArray(), list.Contains(3), list.Lacks(1), list.LacksAll([1]),
            locked.IsWriteLockedBy("you"), locked.IsReadLockedBy("me"), locked.CanReadLock("you"), locked.CanWriteLock("you"),
        ];
        foreach (var precondition in failing)
        {
            Assert.False(await Agency.WriteAsync([Key.Set("changed")], [precondition]), precondition.ToString());
        }

        Assert.Equal("old", (await Agency.ReadAsync(Key))?.ToString());

        async Task HoldsAsync(params AgencyPrecondition[] preconditions) =>
            Assert.True(await Agency.WriteAsync([(AgencyPath.Root / "testing/written").Set(1)], preconditions), string.Join("; ", preconditions.AsEnumerable()));
    }

    [Fact]
    public async Task A_transaction_returns_the_current_values_even_if_it_is_not_applied()
    {
        var applied = await Agency.TransactAsync([Key.Set(1)], [Key.IsAbsent()], [Key, "testing/other"]);
        var refused = await Agency.TransactAsync([Key.Set(2)], [Key.IsAbsent()], [Key]);

        Assert.True(applied.IsApplied);
        Assert.Equal(["1", null], applied.Values.Select(v => v?.ToJsonString()));
        Assert.False(refused.IsApplied);
        Assert.Equal("1", refused.Values[0]!.ToJsonString());
    }

    [Fact]
    public async Task A_rejected_write_is_reported_with_its_key_and_the_reason()
    {
        await Agency.WriteAsync([Key.WriteLock("me")]);

        var locked = await Assert.ThrowsAsync<AgencyException>(() => Agency.WriteAsync([Key.WriteLock("you")]));
        var forbidden = await Assert.ThrowsAsync<AgencyException>(() => Agency.SetAsync(".agency/size", 5));

        Assert.Contains("testing/key", locked.Message, StringComparison.Ordinal);
        Assert.Contains("Does another client hold a lock?", locked.Message, StringComparison.Ordinal);
        Assert.Contains(".agency/size", forbidden.Message, StringComparison.Ordinal);
        Assert.Equal(403, forbidden.Response!.Status);
    }

    [Fact]
    public async Task A_change_below_Plan_increments_its_version()
    {
        await Agency.SetAsync("arango", new JsonObject { ["Plan"] = new JsonObject { ["Version"] = 5 }, ["Current"] = new JsonObject { ["Version"] = 7 } });

        await Agency.WriteAsync([(AgencyPath.Plan / "a").Set(1), (AgencyPath.Plan / "b").Set(1)]);
        await Agency.WriteAsync([(AgencyPath.Current / "Version").Set(10)]);

        var versions = await Agency.ReadAsync([AgencyPath.Plan / "Version", AgencyPath.Current / "Version", AgencyPath.Target / "Version"]);
        Assert.Equal(["6", "10", null], versions.Select(v => v?.ToJsonString()));
    }

    [Fact]
    [Slow]
    public async Task Concurrent_updates_are_not_lost_and_reserved_ids_are_unique()
    {
        var updates = Enumerable.Range(0, 8).Select(_ => Agency.UpdateAsync(Key, value => (value?.GetValue<int>() ?? 0) + 1));
        var ids = Enumerable.Range(0, 8).Select(_ => Agency.ReserveIdsAsync(count: 3));

        var results = await Task.WhenAll(updates);
        var first = await Task.WhenAll(ids);

        Assert.Equal(Enumerable.Range(1, 8), results.Select(r => r!.GetValue<int>()).Order());
        Assert.Equal(24, first.SelectMany(id => new[] { id, id + 1, id + 2 }).Distinct().Count());
    }

    [Fact]
    public async Task A_write_that_arrives_after_an_inquiry_about_it_is_rejected()
    {
        Assert.False(await Agency.InquireAsync("late"));

        var write = new JsonArray(AgencyOperation.ToJson([Key.Set(1)]), AgencyPrecondition.ToJson([AgencyWriter.AbandonedIdsPath.Lacks("late")]), "late");
        var late = await _arango.Agents[0].SendAsync(HttpMethod.Post, "/_api/agency/write", new JsonArray(write));

        Assert.Equal(412, late.Status);
        Assert.Null(await Agency.ReadAsync(Key));
    }

    [Fact]
    public async Task A_request_after_the_deadline_names_it_and_not_the_agents()
    {
        _arango.Topology.TestDeadline = Deadline.After(TimeSpan.Zero, TimeProvider.System);
        var write = await Assert.ThrowsAsync<AgencyException>(() => Agency.SetAsync(Key, 1));
        _arango.Topology.TestDeadline = Deadline.Never;

        Assert.StartsWith("The time of the run (RunTimeout) or of the test is over", write.Message, StringComparison.Ordinal);
        Assert.Null(write.UnconfirmedWriteId);
        Assert.Null(await Agency.ReadAsync(Key));
    }

    [Fact]
    public async Task The_outcome_of_an_unanswered_write_can_be_queried_later()
    {
        var agent = _arango.Agents[0];
        await agent.SuspendAsync();
        _arango.Topology.TestDeadline = Deadline.After(TimeSpan.FromSeconds(1), TimeProvider.System);
        var read = await Assert.ThrowsAsync<AgencyException>(() => Agency.ReadAsync(Key));
        var write = await GrowingTimeout.ThrowsAsync<AgencyException>(
            TimeSpan.FromSeconds(1),
            timeout =>
            {
                _arango.Topology.TestDeadline = Deadline.After(timeout, TimeProvider.System);
                return Agency.SetAsync(Key, 1);
            },
            "agent-1 at");

        _arango.Topology.TestDeadline = Deadline.Never;
        await agent.ResumeAsync();

        Assert.Null(read.UnconfirmedWriteId);
        Assert.Contains("Suspended", write.Message, StringComparison.Ordinal);
        Assert.Equal(await Agency.InquireAsync(write.UnconfirmedWriteId!), await Agency.ReadAsync(Key) is not null);
    }

    [Fact]
    public async Task The_transient_store_is_separate()
    {
        Assert.True(await Agency.Transient.WriteAsync([Key.Set("volatile")], [Key.IsAbsent()]));
        Assert.False(await Agency.Transient.WriteAsync([Key.Set("volatile")], [Key.IsAbsent()]));

        Assert.Equal("volatile", (await Agency.Transient.ReadAsync(Key))?.ToString());
        Assert.Null(await Agency.ReadAsync(Key));
    }
}
