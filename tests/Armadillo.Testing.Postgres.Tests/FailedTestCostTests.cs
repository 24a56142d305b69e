using System.Collections;
using System.Reflection;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests;

/// <summary>A failed test reads little of a large seed, and its rows are right whatever the tests before it have done.</summary>
[Slow]
public sealed class FailedTestCostTests : IClassFixture<SharedSeries<FailedTestCostTests.Shop>>
{
    private static readonly (string Sql, string Shown)[] _changes =
    [
        ("UPDATE products SET stock = 9 WHERE id = 7", "1 row of .*id=7, stock: … -> 9"),
        ("UPDATE products SET stock = 8 WHERE id = 7", "1 row of .*id=7, stock: … -> 8"),
        ("UPDATE products SET stock = stock WHERE id < 900", "no row of"),
        ("UPDATE towns SET size = size + 1", "2 rows of .*id=1, size: … -> 11"),
        ("INSERT INTO cache VALUES (1)", "1 row of .*added   cache"),
        ("TRUNCATE products", @"products \(3,000 removed\)"),
        ("ALTER TYPE size RENAME VALUE 'small' TO 'tiny'", "3,000 rows of .*size: … -> tiny"),
        ("UPDATE products SET stock = 6 WHERE id = 7", "1 row of .*id=7, stock: … -> 6"),
        ("ALTER TABLE products ADD price int DEFAULT 1", @"products \(3,000 changed\)"),
        ("DROP TABLE towns", @"2 rows of .*towns \(2 removed\)"),
        ("DELETE FROM products WHERE id = 2999", "1 row of .*removed products  id=2999"),
    ];

    private readonly TestSeries<Shop> _tests;

    public FailedTestCostTests(SharedSeries<Shop> series)
    {
        ResourceOwner.ForSetUp().Enter();
        _tests = series.Tests;
    }

    [Fact]
    public async Task Each_failure_shows_its_own_rows()
    {
        foreach (var (sql, shown) in _changes)
        {
            Assert.Matches($"(?s){shown}", await _tests.RunFailingAsync<TestDatabase>(database => database.ExecuteAsync(sql)));
            Assert.Matches($"(?s){shown}", await FailAsync(sql));
        }
    }

    [Fact]
    public async Task A_table_that_the_test_has_not_written_is_not_read()
    {
        await _tests.RunAsync(() => { });
        await using var source = NpgsqlDataSource.Create($"{_tests.Fixture.ConnectionString};Pooling=false");
        await using var holder = await source.OpenConnectionAsync();
        await using var takeLock = new NpgsqlCommand("BEGIN; LOCK TABLE products", holder);
        await takeLock.ExecuteNonQueryAsync();

        Assert.Contains("towns (2 removed)", await FailAsync("DELETE FROM towns"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nothing_of_the_database_of_a_failed_test_stays_in_the_driver()
    {
        var address = new NpgsqlConnectionStringBuilder();

        await _tests.RunFailingAsync<TestDatabase>(database => Task.FromResult(address.ConnectionString = database.ConnectionString));

        var pools = (IDictionary)typeof(NpgsqlConnection).Assembly.GetType("Npgsql.PoolManager")!
            .GetProperty("Pools", BindingFlags.NonPublic | BindingFlags.Static)!.GetValue(null)!;
        var kept = pools.Keys.Cast<string>().Select(text => new NpgsqlConnectionStringBuilder(text));
        Assert.DoesNotContain(kept, pool => pool.Port == address.Port && pool.Database == address.Database);
    }

    private Task<string> FailAsync(string sql) => _tests.RunFailingAsync(async () =>
    {
        await using var source = NpgsqlDataSource.Create(_tests.Fixture.ConnectionString);
        await using var command = source.CreateCommand(sql);
        await command.ExecuteNonQueryAsync();
        Assert.Fail("on purpose");
    });

    public sealed class Shop() : UncachedFixture("""
        CREATE TYPE size AS ENUM ('small');
        CREATE TABLE products (id int PRIMARY KEY, stock int, size size);
        INSERT INTO products SELECT n, 10, 'small' FROM generate_series(1, 3000) n;
        CREATE TABLE towns (id int UNIQUE NOT NULL, size int); INSERT INTO towns VALUES (1, 10), (2, 20);
        CREATE UNLOGGED TABLE cache (n int)
        """)
    {
        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(options => options.FailureBundles = false);
    }
}
