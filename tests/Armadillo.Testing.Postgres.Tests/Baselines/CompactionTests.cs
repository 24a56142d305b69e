using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Baselines;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests.Baselines;

/// <summary>After its commit, the reset gives grown tables new files. An application may write meanwhile.</summary>
public sealed class CompactionTests : IClassFixture<SharedSeries<CompactionTests.Tables>>
{
    /// <summary>The index lets the holder of a lock stop the compaction of the first table.</summary>
    private const string Schema = """
        CREATE FUNCTION public.pause(n integer) RETURNS integer IMMUTABLE LANGUAGE plpgsql AS $$
        BEGIN
            IF current_query() LIKE 'VACUUM%' THEN PERFORM pg_advisory_xact_lock(7); END IF;
            RETURN n;
        END $$;
        CREATE TABLE a AS SELECT 0 AS n;
        CREATE INDEX ON a (public.pause(n));
        CREATE TABLE b AS SELECT 0 AS n;
        """;

    private const string Grow = "INSERT INTO a SELECT generate_series(1, 1000); INSERT INTO b SELECT generate_series(1, 1000)";
    private const string Rows = "SELECT string_agg(n::text, ' ') FROM b";

    private readonly TestSeries<Tables> _tests;

    public CompactionTests(SharedSeries<Tables> series)
    {
        ResourceOwner.ForSetUp().Enter();
        _tests = series.Tests;
    }

    private Tables Fixture => _tests.Fixture;

    [Theory]
    [InlineData("INSERT INTO b VALUES (1)")]
    [InlineData("TRUNCATE b")]
    [InlineData("TRUNCATE b; INSERT INTO b VALUES (1)")]
    public async Task The_next_reset_undoes_a_write_that_came_just_before_the_compaction_of_its_table(string write)
    {
        var application = Task.CompletedTask;
        await _tests.RunAsync(async () =>
        {
            await Fixture.RunAsync(Grow);
            await Fixture.RunAsync("SELECT pg_advisory_lock(7)");
            application = WriteDuringCompactionAsync(write);
        });
        await application;

        await _tests.RunAsync(() => Task.CompletedTask);

        Assert.Equal("0", await Fixture.RunAsync(Rows));
    }

    [Fact]
    public async Task A_compacted_table_is_still_followed()
    {
        await _tests.RunAsync(() => Fixture.RunAsync(Grow));
        Assert.Equal(8192L, await Fixture.RunAsync("SELECT pg_relation_size('b')"));

        Assert.Equal("", await _tests.RunAsync(() => Fixture.RunAsync("INSERT INTO b VALUES (1)")));

        Assert.Equal("0", await Fixture.RunAsync(Rows));
    }

    private async Task WriteDuringCompactionAsync(string write)
    {
        await Fixture.Topology.WaitForAsync(
            "the compaction waits",
            _ => Fixture.RunAsync("SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND NOT granted"),
            static count => count is 1L);
        await Fixture.RunAsync(write);
        await Fixture.RunAsync("SELECT pg_advisory_unlock(7)");
    }

    public sealed class Tables() : SystemFixture(new PostgresSpec { Name = "db", Migrations = [SqlMigration.FromSql(Schema)] })
    {
        private NpgsqlConnection? _held;

        /// <summary>Runs SQL on the connection that stands for an application.</summary>
        public async Task<object?> RunAsync(string sql)
        {
            await using var command = new NpgsqlCommand(sql, _held);
            return await command.ExecuteScalarAsync();
        }

        protected override Task OnStartedAsync(CancellationToken cancellationToken)
        {
            _held = new NpgsqlConnection($"{this["db"].Access["connectionString"]};Pooling=false");
            return _held.OpenAsync(cancellationToken);
        }
    }
}
