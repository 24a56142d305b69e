using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.Postgres.Tests.Baselines;

[Slow]
[Needs("newest-postgres")]
public sealed class ApproximateIndexTests
{
    private const string Schema = """
        CREATE EXTENSION vector;
        CREATE FUNCTION place(n int) RETURNS vector RETURN ARRAY[n, n * 7 % 31, n * 11 % 53]::vector;
        CREATE TABLE empty (id int, v vector(3));
        CREATE TABLE small (LIKE empty); INSERT INTO small SELECT n, place(n) FROM generate_series(1000, 1019) n;
        CREATE TABLE large (LIKE empty); INSERT INTO large SELECT n, place(n) FROM generate_series(1000, 2100) n;
        CREATE TABLE listed AS TABLE large LIMIT 100;
        CREATE INDEX ON empty USING hnsw (v vector_l2_ops);
        CREATE INDEX ON small USING hnsw (v vector_l2_ops);
        CREATE INDEX ON large USING hnsw (v vector_l2_ops);
        CREATE INDEX lists ON listed USING ivfflat (v vector_l2_ops) WITH (lists = 10);
        ALTER ROLE CURRENT_USER SET enable_seqscan = off;
        """;

    private static readonly PostgresSpec _spec = new() { Executable = Prerequisites.NewestPostgresServer };

    public ApproximateIndexTests() => ResourceOwner.ForSetUp().Enter();

    [Fact]
    public async Task The_rows_of_earlier_tests_do_not_change_a_search()
    {
        await using var tests = new TestSeries<SpecFixture>(() => new SpecFixture(_spec, Schema));
        string[] tables = ["empty", "small", "large"];
        var states = new HashSet<string>();
        foreach (var ending in new[] { "COMMIT", "ROLLBACK", "DELETE FROM small WHERE id = 1000; COMMIT", "COMMIT" })
        {
            var output = await tests.RunAsync(async () =>
            {
                states.Add(await tests.Fixture.QueryAsync("""
                    SELECT concat(pg_relation_filenode('lists'), ARRAY(SELECT id FROM small),
                        ARRAY(SELECT id FROM listed ORDER BY v <-> place(1050), id))
                    """));
                await tests.Fixture.QueryAsync(Insert("listed", 1, 1000));
                foreach (var table in tables)
                {
                    Assert.Equal("5", await SearchAsync(tests.Fixture, table));
                    await tests.Fixture.QueryAsync($"BEGIN; {Insert(table, 1, 100)}; {ending}");
                }
            });
            Assert.DoesNotContain("restored", output, StringComparison.Ordinal);
        }

        Assert.Single(states);
        Assert.Matches("slow reset .*public.listed were rebuilt", await tests.RunAsync(() => tests.Fixture.QueryAsync("TRUNCATE listed")));
    }

    [Fact]
    public async Task A_snapshot_that_keeps_dead_rows_needs_the_slow_path()
    {
        await using var tests = new TestSeries<SpecFixture>(() => new SpecFixture(_spec with { VacuumLargeIndexes = false }, Schema));
        Npgsql.NpgsqlConnection? reader = null;
        var output = await tests.RunAsync(async () =>
        {
            // The reset ends the transactions of tests, but not one with this application name.
            reader = await tests.Fixture.Server.Access.OpenForResetAsync("test_1", CancellationToken.None);
            await SeededTables.RunAsync(reader, "BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE empty");
            await tests.Fixture.QueryAsync($"{Insert("empty", 1, 100)}; {Insert("large", 1, 1)}");
        });
        await using var closesReader = reader!;

        Assert.Matches("slow reset .*open transaction .* public.empty", output);
        await tests.RunAsync(async () => Assert.Equal("5", await SearchAsync(tests.Fixture, "empty")));
    }

    private static string Insert(string table, int first, int last) =>
        $"INSERT INTO {table} SELECT n, place(n) FROM generate_series({first}, {last}) n";

    private static Task<string> SearchAsync(SpecFixture fixture, string table) => fixture.QueryAsync(
        $"{Insert(table, 501, 505)}; SELECT count(*) FROM (SELECT FROM {table} ORDER BY v <-> place(0) LIMIT 5) nearest");
}
