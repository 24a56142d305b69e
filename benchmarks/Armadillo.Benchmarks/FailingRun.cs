using System.Diagnostics;
using Armadillo.Testing;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Armadillo.Benchmarks;

/// <summary>The time and the heap of a run in which each test changes one of 50,000 seeded rows, adds another row, and fails.</summary>
internal static class FailingRun
{
    private const int TestCount = 300;

    private const string Seed = """
        CREATE TABLE orders (id serial PRIMARY KEY, product int);
        CREATE TABLE products (id int PRIMARY KEY, name text, stock int);
        INSERT INTO products SELECT n, 'product ' || n, 10 FROM generate_series(1, 50000) n
        """;

    public static async Task RunAsync()
    {
        await MeasureAsync(isIsolated: false, showsRows: true, testCount: 10);
        foreach (var isIsolated in new[] { false, true })
        {
            var without = await MeasureAsync(isIsolated, showsRows: false, TestCount);
            var with = await MeasureAsync(isIsolated, showsRows: true, TestCount);
            Console.WriteLine($"{(isIsolated ? "TestDatabase" : "fixture")}: {with} with the rows, {without} without them, "
                + $"ratio {with.Time / without.Time:0.00}");
        }
    }

    private static async Task<Result> MeasureAsync(bool isIsolated, bool showsRows, int testCount)
    {
        var directory = Directory.CreateTempSubdirectory("armadillo-bundles-");
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        await using var shop = new Shop(showsRows, directory.FullName);
        var begin = Stopwatch.GetTimestamp();
        var firstHeap = 0L;
        for (var number = 1; number <= testCount; number++)
        {
            await FailAsync(run, shop, isIsolated, number);
            if (number == 1)
            {
                firstHeap = GC.GetTotalMemory(forceFullCollection: true);
            }
        }

        var time = Stopwatch.GetElapsedTime(begin);
        directory.Delete(recursive: true);
        return new Result(time, GC.GetTotalMemory(forceFullCollection: true) - firstHeap);
    }

    private static async Task FailAsync(AssemblyRun run, Shop shop, bool isIsolated, int number)
    {
        var scope = await run.BeginAsync(new SilentTestRun(number), isIsolated ? typeof(Tuple<TestDatabase>) : typeof(object), [shop], []);
        scope.Enter();
        await using (var connection = isIsolated
            ? ((TestDatabase)scope.Resolve(typeof(TestDatabase))).DataSource.CreateConnection()
            : new NpgsqlConnection(shop.ConnectionString))
        {
            await connection.OpenAsync();
            await using var command = connection.CreateCommand();
            command.CommandText = $"UPDATE products SET stock = 9 WHERE id = {number * 150}; INSERT INTO orders (product) VALUES (1)";
            await command.ExecuteNonQueryAsync();
        }

        TestProblems.ThrowIfAny(await scope.EndAsync(TestOutcome.Failed, new InvalidOperationException("on purpose")));
    }

    private sealed record Result(TimeSpan Time, long HeapGrowth)
    {
        public override string ToString() => $"{Time.TotalSeconds:0.0} s (heap {HeapGrowth / 1e6:+0.0;-0.0} MB)";
    }

    private sealed class Shop(bool showsRows, string bundles) : PostgresFixture(SqlMigration.FromSql(Seed))
    {
        protected override void ConfigureServices(IServiceCollection services) => services.Configure<TestOptions>(options =>
        {
            options.ShowChangedRows = showsRows;
            options.BundleDirectory = bundles;
        });
    }
}
