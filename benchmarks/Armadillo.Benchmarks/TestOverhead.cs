using System.Diagnostics;
using System.Net.Http.Headers;
using Armadillo.Testing;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Misbehaver;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Benchmarks;

/// <summary>
/// The cost of per-test setup and cleanup on a running cluster: a fixture that leases it, a failure point set and cleared compared with the two
/// plain requests, alternately, and a whole empty test with its checks for leftovers.
/// </summary>
internal static class TestOverhead
{
    private const int Leases = 100;
    private const int Points = 3000;
    private const int Tests = 100;

    public static async Task RunAsync()
    {
        var root = Directory.CreateTempSubdirectory("benchmark-").FullName;
        await using (var run = new AssemblyRun(static _ => { }))
        using (run.Enter())
        {
            var begin = Stopwatch.GetTimestamp();
            await using var first = new SharedClusterFixture(root);
            await ((ITopologyFixture)first).StartAsync();
            Console.WriteLine($"start of the cluster: {Stopwatch.GetElapsedTime(begin).TotalMilliseconds:F0} ms");
            await MeasureLeasesAsync(root);
            await MeasurePointsAsync(first);
            await MeasureTestsAsync(run, first);
        }

        Directory.Delete(root, recursive: true);
    }

    private static async Task MeasureLeasesAsync(string root)
    {
        var leases = new Series("a fixture leases the cluster");
        for (var round = -10; round < Leases; round++)
        {
            var begin = Stopwatch.GetTimestamp();
            await using var leased = new SharedClusterFixture(root);
            await ((ITopologyFixture)leased).StartAsync();
            if (round >= 0)
            {
                leases.Add(Stopwatch.GetElapsedTime(begin));
            }
        }

        Series.Print(leases);
    }

    private static async Task MeasurePointsAsync(SharedClusterFixture fixture)
    {
        var cluster = fixture.Cluster;
        var server = cluster.DbServers[0];
        var points = cluster.FailurePoints;
        using var client = new HttpClient { BaseAddress = server.Endpoint };
        client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("bearer", await File.ReadAllTextAsync(cluster.TokenFile!));
        var handle = new Series("a failure point set and cleared");
        var sent = new Series("the two requests by SendAsync");
        var bare = new Series("the two requests by HttpClient");
        (Series Series, Func<Task> Run)[] ways =
        [
            (handle, async () => await (await points.SetAsync(server, "RocksDBCollection::removeFail1Always")).DisposeAsync()),
            (sent, async () =>
            {
                await server.SendAsync(HttpMethod.Put, "/_admin/debug/failat/Some%3A%3Awhere");
                await server.SendAsync(HttpMethod.Delete, "/_admin/debug/failat/Some%3A%3Awhere");
            }),
            (bare, async () =>
            {
                (await client.PutAsync("/_admin/debug/failat/Some%3A%3Awhere", null)).Dispose();
                (await client.DeleteAsync("/_admin/debug/failat/Some%3A%3Awhere")).Dispose();
            }),
        ];
        for (var round = -200; round < Points; round++)
        {
            // Each variant goes first in turn, because the first one warms the caches for the others.
            for (var way = 0; way < ways.Length; way++)
            {
                var (series, run) = ways[(way + round + 200) % ways.Length];
                var begin = Stopwatch.GetTimestamp();
                await run();
                if (round >= 0)
                {
                    series.Add(Stopwatch.GetElapsedTime(begin));
                }
            }
        }

        Series.Print(handle, sent, bare);
    }

    private static async Task MeasureTestsAsync(AssemblyRun run, SharedClusterFixture fixture)
    {
        var whole = new Series("an empty test, leftovers looked for");
        for (var round = -10; round < Tests; round++)
        {
            var begin = Stopwatch.GetTimestamp();
            var scope = await run.BeginAsync(new SilentTestRun(round), typeof(TestOverhead), [fixture], []);
            await scope.EndAsync(TestOutcome.Passed, null);
            if (round >= 0)
            {
                whole.Add(Stopwatch.GetElapsedTime(begin));
            }
        }

        Series.Print(whole);
    }

    private sealed class SharedClusterFixture(string root) : ClusterFixture
    {
        protected override ClusterSpec Configure(ClusterSpec spec) => spec with { Arangod = Arangod.Emulator(), Options = StartupOptions.None.With("emulator.failure-tests", "true") };

        protected override void ConfigureServices(IServiceCollection services) => services
            .Configure<ArmadilloOptions>(o => o.RootDirectory = root).Configure<TestOptions>(o => o.Sharing = TopologySharing.EqualSpecs);
    }
}
