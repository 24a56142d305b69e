using System.Diagnostics;
using System.Text.Json.Nodes;
using Armadillo.Testing;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Kits;

namespace Armadillo.Benchmarks;

/// <summary>The resident memory of an emulated cluster during a long run of tests, each with a <see cref="TestDatabase"/>.</summary>
internal static class ClusterMemory
{
    public static async Task RunAsync()
    {
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        await using var cluster = new ClusterFixture { InitialSpec = new() { Arangod = Arangod.Emulator() } };
        await cluster.StartAsync();
        var servers = cluster.Servers.ToList();
        for (var number = 1; number <= 1000; number++)
        {
            var scope = await run.BeginAsync(new SilentTestRun(number), typeof(OrderTests), [cluster], []);
            var database = (TestDatabase)scope.Resolve(typeof(TestDatabase));
            await database.CreateCollectionAsync("orders");
            await database.InsertAsync("orders", new JsonObject());
            Trace.Assert((await scope.EndAsync(TestOutcome.Passed, null)).Count == 0);
            if (number % 100 == 0)
            {
                var sizes = servers.ConvertAll(MeasureMegabytes);
                var details = servers.Zip(sizes, (server, size) => $"{server.Name} {size}");
                Console.WriteLine($"after {number,4} tests: {sizes.Sum()} MB ({string.Join(", ", details)})");
            }
        }
    }

    private static long MeasureMegabytes(ArangoServer server)
    {
        using var process = Process.GetProcessById(server.Instance.ProcessId!.Value);
        return process.WorkingSet64 / 1_000_000;
    }

    private sealed record OrderTests(TestDatabase Database);
}
