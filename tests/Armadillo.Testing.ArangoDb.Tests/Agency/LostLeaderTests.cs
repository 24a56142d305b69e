using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Agency;

/// <summary>Clients write, increment and watch while the leader is killed, suspended and isolated. The agency's log must match their results.</summary>
[Slow]
public sealed class LostLeaderTests
{
    private static readonly AgencyPath Items = "testing/items";
    private static readonly AgencyPath Counter = "testing/counter";
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(5);

    private readonly ConcurrentQueue<string> _acknowledged = new();
    private readonly ConcurrentQueue<string> _writeErrors = new();
    private int _increments;

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Each_acknowledged_write_is_applied_and_observed_exactly_once(int agents)
    {
        // On a busy machine, an election may take long. A single agent has none, and there the test waits for a request to time out.
        await using var lab = new Lab(timeoutMultiplier: agents > 1 ? 5 : 1);
        await using var arango = await lab.Starter.StartAsync(
            Lab.Agency with { Agents = agents, AllowLinkFaults = agents > 1, AgencyTimeout = WaitTimeout });
        var agency = arango.Agency;
        await agency.SetAsync(Items, new JsonArray());
        await agency.SetAsync(Counter, 0);
        using var end = new CancellationTokenSource();
        var watched = WatchAsync(agency, last: "last");
        Task[] clients = [.. Enumerable.Range(0, 3).Select(n => PushAsync(agency, n, end.Token)), IncrementAsync(agency, end.Token), IncrementAsync(agency, end.Token)];

        await WaitForProgressAsync(agency);
        var killed = await agency.WaitForLeaderAsync();
        await killed.KillAsync();
        await (agents > 1 ? WaitForProgressAsync(agency) : Task.CompletedTask);
        await killed.RestartAsync();
        await WaitForProgressAsync(agency);

        // Until a write that the suspended leader has received times out and must be sent again.
        var suspended = await agency.WaitForLeaderAsync();
        await suspended.SuspendAsync();
        var earlierFailures = CountFailedWrites(arango);
        await (agents > 1 ? WaitForProgressAsync(agency) : WaitForFailedWriteAsync(arango, earlierFailures));
        await suspended.ResumeAsync();
        await WaitForProgressAsync(agency);

        if (agents > 1)
        {
            var isolated = await agency.WaitForLeaderAsync();
            await using (await arango.Faults.PartitionAsync([isolated], [.. arango.Agents.Where(a => a != isolated)]))
            {
                await WaitForProgressAsync(agency);
            }

            await WaitForProgressAsync(agency);
        }

        await end.CancelAsync();
        await Task.WhenAll(clients);
        await agency.WriteAsync([Items.Push("last")]);

        Assert.Empty(_writeErrors);
        var items = (await agency.ReadAsync(Items))!.AsArray().Select(i => i!.ToString()).ToList();
        Assert.Equal(items.Count, items.Distinct().Count());
        Assert.Equal([.. _acknowledged.Append("last").Order()], items.Order());
        Assert.Equal(items, await watched.WaitAsync(WaitTimeout));
        Assert.Equal(_increments, (await agency.ReadAsync(Counter))!.GetValue<int>());
        Assert.Equal(items, await GetPushesFromLogAsync(arango));
    }

    private static async Task WaitForProgressAsync(IAgency agency)
    {
        int? begin = null;
        await agency.WaitForAsync(Items, items => items!.AsArray().Count >= (begin ??= items.AsArray().Count) + 10, WaitTimeout);
    }

    private static Task WaitForFailedWriteAsync(ArangoTopology arango, int earlierFailures) => arango.Topology.WaitAsync(
        Condition.When("a write has failed", (_, _) => ValueTask.FromResult((CountFailedWrites(arango) > earlierFailures, "none yet"))),
        WaitTimeout);

    private static int CountFailedWrites(ArangoTopology arango) => arango.Topology.Parts.Requests.Requests
        .Count(request => request.HasFailed && request.Text.StartsWith("POST /_api/agency/write", StringComparison.Ordinal));

    /// <summary>Stops only between two writes, so that each write has a result.</summary>
    private async Task PushAsync(IAgency agency, int client, CancellationToken end)
    {
        for (var n = 0; !end.IsCancellationRequested; n++)
        {
            try
            {
                Assert.True(await agency.WriteAsync([Items.Push($"{client}-{n}")], [Items.IsArray()], CancellationToken.None));
                _acknowledged.Enqueue($"{client}-{n}");
            }
            catch (AgencyException e)
            {
                _writeErrors.Enqueue(e.Message);
            }

            await Task.Delay(5, CancellationToken.None);
        }
    }

    private async Task IncrementAsync(IAgency agency, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            await agency.UpdateAsync(Counter, value => value!.GetValue<int>() + 1, CancellationToken.None);
            Interlocked.Increment(ref _increments);
            await Task.Delay(5, CancellationToken.None);
        }
    }

    /// <summary>Returns the items in the order in which the watcher saw them. Every change adds one.</summary>
    private static async Task<IReadOnlyList<string>> WatchAsync(IAgency agency, string last)
    {
        var added = new List<string>();
        await foreach (var change in agency.WatchAsync(Items))
        {
            var items = change.Value!.AsArray();
            Assert.True(change.Previous is null || items.Count == added.Count + 1, change.ToString());
            added.AddRange(items.Skip(added.Count).Select(i => i!.ToString()));
            if (added.LastOrDefault() == last)
            {
                break;
            }
        }

        return added;
    }

    private static async Task<IReadOnlyList<string>> GetPushesFromLogAsync(ArangoAgency arango)
    {
        var state = await (await arango.Agency.WaitForLeaderAsync()).GetAsync("/_api/agency/state");
        return [.. state["log"]!.AsArray()
            .Select(entry => entry!["request"]![$"/{Items}"])
            .Where(operation => operation?["op"]!.ToString() == "push")
            .Select(operation => operation!["new"]!.ToString())];
    }
}
