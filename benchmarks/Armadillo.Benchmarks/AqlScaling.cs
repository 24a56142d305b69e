using System.Diagnostics;
using System.Text.Json.Nodes;
using Armadillo.Testing;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.ArangoDb;

namespace Armadillo.Benchmarks;

/// <summary>How the time of groupings, traversals and joins on the emulated single server grows with the data.</summary>
internal static class AqlScaling
{
    private const int Small = 10_000;
    private const int Large = 100_000;
    private const int Rounds = 20;

    public static async Task RunAsync()
    {
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        await using var fixture = new Emulator();
        await fixture.StartAsync();
        var server = fixture.Server;
        await LoadTreeAsync(server, Small);
        await LoadTreeAsync(server, Large);
        await CompareAsync(server, "COLLECT", static size => $"""
            FOR d IN nodes{size} COLLECT team = d.team WITH COUNT INTO members COLLECT AGGREGATE n = SUM(members) RETURN n
            """);
        await CompareAsync(server, "traversal", static size => $"""
            FOR v IN 0..20 OUTBOUND 'nodes{size}/1' edges{size} COLLECT WITH COUNT INTO n RETURN n
            """);
        await CompareAsync(server, "join", static size => $"""
            FOR a IN nodes{size} FOR b IN nodes{size} FILTER b._key == TO_STRING(a.team + 1) COLLECT WITH COUNT INTO n RETURN n
            """);
        await CompareAsync(server, "IN", static size => $"""
            LET teams = RANGE(0, {size}) FOR d IN nodes{size} FILTER d.team IN teams COLLECT WITH COUNT INTO n RETURN n
            """);
    }

    private static async Task LoadTreeAsync(ArangoServer server, int size)
    {
        await server.SendAsync(HttpMethod.Post, "_api/collection", new JsonObject { ["name"] = $"nodes{size}" });
        await server.SendAsync(HttpMethod.Post, "_api/collection", new JsonObject { ["name"] = $"edges{size}", ["type"] = 3 });
        await server.QueryAsync($$"""FOR i IN 1..{{size}} INSERT { _key: TO_STRING(i), team: FLOOR(i / 10) } INTO nodes{{size}}""");
        await server.QueryAsync($$"""
            FOR i IN 2..{{size}}
              INSERT { _from: CONCAT('nodes{{size}}/', FLOOR(i / 2)), _to: CONCAT('nodes{{size}}/', i) } INTO edges{{size}}
            """);
    }

    private static async Task CompareAsync(ArangoServer server, string name, Func<int, string> createQuery)
    {
        (int Size, Series Times)[] runs = [(Large, new Series($"{name}, {Large}")), (Small, new Series($"{name}, {Small}"))];
        for (var round = -Rounds / 4; round < Rounds; round++)
        {
            foreach (var (size, times) in runs)
            {
                var begin = Stopwatch.GetTimestamp();
                var rows = await server.QueryAsync(createQuery(size));
                if (round >= 0)
                {
                    times.Add(Stopwatch.GetElapsedTime(begin));
                }

                Trace.Assert((int)rows[0]! == size);
            }
        }

        Series.Print([.. runs.Select(static run => run.Times)]);
    }

    private sealed class Emulator : SingleServerFixture
    {
        protected override SingleServerSpec Configure(SingleServerSpec spec) => spec with { Arangod = Arangod.Emulator() };
    }
}
