using System.Diagnostics;
using Armadillo.Testing;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Events;
using Armadillo.Testing.Misbehaver;

namespace Armadillo.Benchmarks;

/// <summary>A cluster of 3 agents, 3 dbservers and 2 coordinators on the emulator, started three ways in turn.</summary>
internal static class StartRatio
{
    private const int Rounds = 9;

    public static async Task RunAsync()
    {
        var cold = new Series("new provider: plan to running");
        var warm = new Series("reused provider: plan to running");
        var warmAfterPlanning = new Series("  of which first launch to running");
        var plain = new Series("plain script, polling every 2 ms");
        Series[] parts = [new("planning"), new("agents answer"), new("a leader is agreed on"), new("other servers answer"), new("all are healthy")];
        await using var services = new BenchmarkServices();
        for (var round = -2; round < Rounds; round++)
        {
            await using var fresh = new BenchmarkServices();
            var first = await StartAsync(fresh);
            var second = await StartAsync(services);
            var third = await StartPlainAsync(services);
            if (round >= 0)
            {
                cold.Add(first.Took);
                warm.Add(second.Took);
                warmAfterPlanning.Add(second.Parts.Skip(1).Aggregate(TimeSpan.Zero, (sum, part) => sum + part));
                plain.Add(third);
                foreach (var (series, part) in parts.Zip(second.Parts))
                {
                    series.Add(part);
                }
            }
        }

        Series.Print(cold, warm, warmAfterPlanning, plain);
        Console.WriteLine("where the time with the reused provider goes:");
        Series.Print([.. parts, warm]);
    }

    private static TopologySpec Spec() => new ClusterSpec { Arangod = Arangod.Emulator(), Agents = 3, DbServers = 3, Coordinators = 2 }.ToTopologySpec();

    private static async Task<(TimeSpan Took, IReadOnlyList<TimeSpan> Parts)> StartAsync(BenchmarkServices services)
    {
        var begin = Stopwatch.GetTimestamp();
        var planned = TimeSpan.Zero;
        await using var topology = await services.Starter.StartAsync(Spec(), _ => planned = Stopwatch.GetElapsedTime(begin));
        var took = Stopwatch.GetElapsedTime(begin);
        var events = topology.Events.Events;
        if (Environment.GetEnvironmentVariable("BENCHMARK_EVENTS") is { Length: > 0 } path)
        {
            await File.WriteAllLinesAsync(path, events.Select(e => $"{e.Elapsed.TotalMilliseconds,8:F1} {e.Instance,-14} {e}"));
        }

        var agents = GetConditionTimes(events, topology, "agent").Max();
        var leader = events.First(e => e is ConditionMet && e.Instance is null).Elapsed;
        var servers = GetConditionTimes(events, topology, "dbserver").Concat(GetConditionTimes(events, topology, "coordinator")).Max();
        var running = events.OfType<TopologyStateChanged>().Single(e => e.To == nameof(TopologyState.Running)).Elapsed;
        return (took, [planned, agents, leader - agents, servers - leader, running - servers]);
    }

    private static IEnumerable<TimeSpan> GetConditionTimes(IReadOnlyList<LifecycleEvent> events, Topology topology, string role) =>
        events.Where(e => e is ConditionMet && e.Instance is { } name && topology[name].Role == role).Select(e => e.Elapsed);

    private static async Task<TimeSpan> StartPlainAsync(BenchmarkServices services)
    {
        using var cluster = new PlainCluster(await services.Starter.PlanAsync(Spec()));
        var begin = Stopwatch.GetTimestamp();
        await cluster.StartAsync();
        return Stopwatch.GetElapsedTime(begin);
    }
}
