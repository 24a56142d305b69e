using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.MariaDb.Tests;

/// <summary>What a server has beside a small main database.</summary>
[Slow]
public sealed class MariaDbWholeServerTests
{
    [Fact]
    public Task MariaDB_knows_named_time_zones_also_after_a_test_has_deleted_them() => CheckTimeZonesAsync(executable: null);

    [Fact]
    [Needs("mysql")]
    [MatrixOnly(nameof(MariaDB_knows_named_time_zones_also_after_a_test_has_deleted_them))]
    public Task MySQL_knows_named_time_zones_also_after_a_test_has_deleted_them() => CheckTimeZonesAsync(Prerequisites.MySqlServer);

    [Fact]
    public async Task Rows_that_the_baseline_keeps_in_a_file_are_restored_without_a_restart()
    {
        const string State = "SELECT concat(count(*), ' ', count(b), ' ', sum(crc32(a))) FROM t";
        await using var tests = new TestSeries<Shop>(() => new("""
            CREATE DATABASE large;
            CREATE TABLE large.t (id int PRIMARY KEY) SELECT seq id, repeat(md5(seq), 200) a, if(seq % 2, '', NULL) b FROM seq_1_to_3000;
            """));
        var seen = new List<(string?, object?)>();

        for (var round = 0; round < 2; round++)
        {
            await tests.RunAsync(async () => seen.Add((
                await MariaDbQuery.RunAsync($"{tests.Fixture.ConnectionString};Database=large", $"{State}; DELETE FROM t WHERE id > 2990"),
                Kits.KitServerExtensions.GetLastRun(tests.Fixture.Server.Instance))));
        }

        Assert.Equal(seen[0], seen[1]);
        for (var round = 0; round < 2; round++)
        {
            // A copy of the main database would share the second one with other tests.
            const string Delete = "DELETE FROM large.t LIMIT 1; SELECT count(*) FROM large.t";
            Assert.Empty(await tests.TryRunAsync<TestMariaDb>(async database =>
                Assert.Equal("2999", await MariaDbQuery.RunAsync(database.ConnectionString, Delete))));
        }
    }

    [Fact]
    public async Task A_server_that_takes_only_small_packets_has_the_fast_reset()
    {
        await using var tests = new TestSeries<Shop>(() => new("""
            CREATE TABLE t (id int PRIMARY KEY); SET GLOBAL net_buffer_length = 4096, GLOBAL max_allowed_packet = 8192;
            """));

        Assert.Equal("", await tests.RunAsync(() => MariaDbQuery.RunAsync(tests.Fixture.ConnectionString, "INSERT INTO t VALUES (1)")));

        await tests.RunAsync(async () =>
            Assert.Equal("0", await MariaDbQuery.RunAsync(tests.Fixture.ConnectionString, "SELECT count(*) FROM t")));
    }

    private static async Task CheckTimeZonesAsync(string? executable)
    {
        const string Query = """
            SELECT concat_ws(' ', hour(CONVERT_TZ('2024-07-01 12:00', 'UTC', 'Europe/Berlin')),
                hour(CONVERT_TZ('2024-01-01 12:00', 'Etc/UTC', 'America/New_York')))
            """;
        await using var tests = new TestSeries<Zoned>(() => new(executable));

        await tests.RunAsync(() => MariaDbQuery.RunAsync(tests.Fixture.ConnectionString, "DELETE FROM mysql.time_zone_transition"));

        await tests.RunAsync(async () => Assert.Equal("14 7", await MariaDbQuery.RunAsync(tests.Fixture.ConnectionString, Query)));
    }

    private sealed class Shop(string sql) : MariaDbFixture(SqlMigration.FromSql(sql))
    {
        protected override MariaDbSpec Configure(MariaDbSpec spec) => spec with { LoadTimeZones = false };
    }

    private sealed class Zoned(string? executable) : MariaDbFixture
    {
        protected override MariaDbSpec Configure(MariaDbSpec spec) => spec with { Executable = executable };
    }
}
