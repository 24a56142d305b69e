using System.Diagnostics;
using Armadillo.Testing;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Kits;

namespace Armadillo.Benchmarks;

/// <summary>How long a test waits for a <see cref="TestDatabase"/> with ten collections on the emulated single server.</summary>
internal static class ArangoDatabases
{
    private const int Collections = 10;

    public static async Task RunAsync() => Series.Print(
        await MeasureAsync(100_000, rounds: 10), await MeasureAsync(10_000, rounds: 40), await MeasureAsync(1_000, rounds: 200));

    private static async Task<Series> MeasureAsync(int documents, int rounds)
    {
        var folder = Directory.CreateTempSubdirectory("benchmark-").FullName;
        var lines = Enumerable.Range(0, documents / Collections)
            .Select(number => $$"""{"_key":"{{number}}","title":"Book {{number}}","year":{{number % 2000}},"tags":["new","lent"]}""");
        for (var collection = 0; collection < Collections; collection++)
        {
            await File.WriteAllLinesAsync(Path.Combine(folder, $"books{collection}.jsonl"), lines);
        }

        var series = new Series($"{documents} documents");
        await using (var run = new AssemblyRun(static _ => { }))
        using (run.Enter())
        {
            await using var fixture = new Library(folder);
            await fixture.StartAsync();
            for (var round = -rounds / 4; round < rounds; round++)
            {
                var begin = Stopwatch.GetTimestamp();
                var scope = await run.BeginAsync(new SilentTestRun(round), typeof(LibraryTests), [fixture], []);
                var database = (TestDatabase)scope.Resolve(typeof(TestDatabase));
                if (round >= 0)
                {
                    series.Add(Stopwatch.GetElapsedTime(begin));
                }

                var count = await database.SendAsync(HttpMethod.Get, "_api/collection/books9/count");
                Trace.Assert((int)count.Json!["count"]! == documents / Collections);
                await scope.EndAsync(TestOutcome.Passed, null);
            }
        }

        Directory.Delete(folder, recursive: true);
        return series;
    }

    private sealed class Library(string folder) : SingleServerFixture(ArangoMigration.FromDirectory(folder))
    {
        protected override SingleServerSpec Configure(SingleServerSpec spec) => spec with { Arangod = Arangod.Emulator() };
    }

    private sealed record LibraryTests(TestDatabase Database);
}
