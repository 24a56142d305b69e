using System.Diagnostics;
using Armadillo.Testing;
using Armadillo.Testing.Postgres;

namespace Armadillo.Benchmarks;

/// <summary>From a stopped server to the first answer of a migrated database of 50 tables.</summary>
internal static class PostgresStart
{
    private const int Rounds = 15;

    /// <summary>50 tables with a key, an index and ten rows each.</summary>
    public static SqlMigration Tables { get; } = SqlMigration.FromSql(string.Join('\n', Enumerable.Range(1, 50).Select(n =>
        $"CREATE TABLE t{n} (id integer GENERATED ALWAYS AS IDENTITY PRIMARY KEY, name text); CREATE INDEX ON t{n} (name); INSERT INTO t{n} (name) SELECT 'row ' || i FROM generate_series(1, 10) i;")));

    public static async Task RunAsync()
    {
        await using var services = new BenchmarkServices();
        var cache = Path.Combine(services.Root, "cache");
        var empty = new Series("nothing cached");
        var cached = new Series("cached");
        for (var round = -1; round < Rounds; round++)
        {
            if (round < 3 && Directory.Exists(cache))
            {
                Directory.Delete(cache, recursive: true);
            }

            var first = await MeasureAsync(services, cache);
            var second = await MeasureAsync(services, cache);
            if (round >= 0)
            {
                (round < 3 ? empty : cached).Add(first);
                cached.Add(second);
            }
        }

        Series.Print(empty, cached);
    }

    private static async Task<TimeSpan> MeasureAsync(BenchmarkServices services, string cache)
    {
        var begin = Stopwatch.GetTimestamp();
        await using var server = await services.Postgres.StartAsync(new PostgresSpec { Migrations = [Tables], CacheDirectory = cache });
        var database = await server.CreateDatabaseAsync();
        await database.ExecuteScalarAsync<long>("SELECT count(*) FROM t1");
        return Stopwatch.GetElapsedTime(begin);
    }
}
