using Armadillo.Testing.Tests.Time;
using Npgsql.Replication;
using static Armadillo.Testing.Postgres.Tests.ChosenNamesTests;

namespace Armadillo.Testing.Postgres.Tests.Migrations;

[Slow]
public sealed class MigrationCacheTests : ServerTestBase
{
    [Fact]
    public async Task A_changed_file_is_read_again_however_it_is_named()
    {
        string[] commands =
        [
            $"\\copy pets from '{await WriteFileAsync("pets of today.csv", "cat\n")}' csv",
            "\\copy pets from program 'cat pets.csv'",
            "\\set folder .\n\\ir :folder/load.txt",
            "\\i include.txt",
        ];
        await WriteFileAsync("pets.csv", "cat\n");
        await WriteFileAsync("include.txt", "\\ir load.txt\n");
        await WriteFileAsync("load.txt", "\\copy pets from 'pets.csv'\n");
        var scripts = await Task.WhenAll(commands.Select((command, index) => WriteFileAsync($"{index}.sql", $"{command}\n")));
        var keys = Array.ConvertAll(scripts, script => FindKey(SqlMigration.FromFile(script)));

        await WriteFileAsync("pets of today.csv", "armadillo\n");
        await WriteFileAsync("pets.csv", "armadillo\n");

        Assert.All(scripts, (script, index) => AssertMissesCache(keys[index], FindKey(SqlMigration.FromFile(script))));
        var table = SqlMigration.FromSql("CREATE TABLE pets (name text)");
        await using var server = await StartAsync([table, .. scripts.Select(SqlMigration.FromFile)]);
        Assert.Equal(4, await server.Queue.MainDatabase.ExecuteScalarAsync<long>("SELECT count(*) FROM pets WHERE name = 'armadillo'"));
    }

    [Fact]
    public async Task A_script_whose_inputs_cannot_be_followed_runs_at_every_start()
    {
        var script = await WriteFileAsync("pets.sql", "CREATE TABLE pets (name text);\n\\copy pets from program 'cat pets.csv'\n");
        foreach (var pet in new[] { "cat", "armadillo" })
        {
            await WriteFileAsync("pets.csv", pet + "\n");
            await using var server = await StartAsync(await CreateCachedSpecAsync(SqlMigration.FromFile(script)));
            await using var database = await server.CreateDatabaseAsync();
            Assert.Equal(pet, await database.ExecuteScalarAsync<string>("SELECT name FROM pets"));
        }
    }

    [Fact]
    public void Code_is_cached_by_what_it_has_captured_at_the_start()
    {
        var seed = new Seed(10);
        var migration = SqlMigration.FromCode(
            "seed", (connectionString, _) => QueryAsync(connectionString, $"CREATE TABLE t AS SELECT {seed.Rows} n"));
        var before = FindKey(migration);

        seed = new Seed(1000);

        AssertMissesCache(before, FindKey(migration));
    }

    [Fact]
    public void Code_that_has_captured_other_values_is_another_migration()
    {
        AssertMissesCache(FindKey(CreateTable("posts")), FindKey(CreateTable("orders")));

        static SqlMigration CreateTable(string name)
        {
            Func<string> quote = () => $"\"{name}\"";
            return SqlMigration.FromCode(
                "table", (connectionString, _) => QueryAsync(connectionString, $"CREATE TABLE {quote()} (id integer)"));
        }
    }

    [Fact]
    public void Code_that_cannot_be_described_is_not_cached()
    {
        using var stream = new MemoryStream();

        Assert.Null(FindInputs([SqlMigration.FromCode("seed", (_, token) => stream.FlushAsync(token))]));
    }

    [Fact]
    public async Task The_inputs_of_SQL_are_those_of_release_28be4379()
    {
        var file = await WriteFileAsync("a.sql", "\uFEFFSELECT 'é';\r\n");

        var inputs = FindInputs([SqlMigration.FromFile(file), SqlMigration.FromSql("SELECT 2")]);

        Assert.Equal(["a.sql", "SELECT 2", "SELECT 'é';\r\n", "SELECT 2", ""], inputs);
    }

    [Fact]
    public async Task Files_of_the_same_name_in_another_order_have_other_inputs()
    {
        var one = SqlMigration.FromFile(await WriteFileAsync("1/up.sql", "SELECT 1"));
        var two = SqlMigration.FromFile(await WriteFileAsync("2/up.sql", "SELECT 2"));

        Assert.NotEqual(FindInputs([one, two, one]), FindInputs([one, two, two]));
    }

    [Fact]
    public async Task The_cache_can_be_switched_off()
    {
        var runs = 0;
        var migration = SqlMigration.FromCode("count", (_, _) => Task.FromResult(runs++));

        for (var start = 0; start < 2; start++)
        {
            await using var server = await StartAsync(new PostgresSpec { Migrations = [migration], CacheMigrations = false });
            await using var first = await server.CreateDatabaseAsync();
            await using var second = await server.CreateDatabaseAsync();
        }

        Assert.Equal(2, runs);
    }

    [Fact]
    public async Task Migrations_run_again_only_after_a_change_or_damage_and_logical_replication_works_with_new_and_cached_data()
    {
        var runs = 0;
        var migration = SqlMigration.FromCode("count", (connectionString, _) =>
        {
            runs++;
            return QueryAsync(connectionString, "CREATE TABLE t (id integer)");
        });
        var spec = await CreateCachedSpecAsync(migration) with { Settings = new Dictionary<string, string> { ["wal_level"] = "logical" } };
        var unmigrated = Directory.GetDirectories(Cache);

        await AssertWorksAsync(spec);

        // Only this process has the key of code.
        var entry = Assert.Single(Directory.GetDirectories(Cache).Except(unmigrated));
        Assert.Equal($"{Environment.ProcessId}", await File.ReadAllTextAsync(Path.Combine(entry, "process")));

        // Git and some caches of build servers do not keep empty directories.
        Directory.Delete(Path.Combine(entry, "data", "pg_notify"));
        await AssertWorksAsync(spec);
        await AssertWorksAsync(spec);
        Assert.Equal(2, runs);

        await using var changed = await StartAsync(
            spec with { Migrations = [migration, SqlMigration.FromSql("INSERT INTO t VALUES (1)")] });
        Assert.Equal(3, runs);

        async Task AssertWorksAsync(PostgresSpec wanted)
        {
            await using var server = await StartAsync(wanted);
            await using var database = await server.CreateDatabaseAsync();
            await using var connection = new LogicalReplicationConnection(database.ConnectionString);
            await connection.Open();

            Assert.Equal(0, await database.ExecuteScalarAsync<long>("SELECT count(*) FROM t"));
            Assert.Equal("changes", (await connection.CreatePgOutputReplicationSlot("changes", temporarySlot: true)).Name);
        }
    }

    [Fact]
    public async Task A_cache_that_cannot_be_written_does_not_matter()
    {
        var file = await WriteFileAsync("file", "");

        await using var server = await StartAsync(new PostgresSpec { CacheDirectory = Path.Combine(file, "cache") });
        await using var database = await server.CreateDatabaseAsync();

        Assert.Equal(1, await database.ExecuteScalarAsync<int>("SELECT 1"));
    }

    [Fact]
    public async Task A_migration_that_exceeds_the_time_limit_is_named()
    {
        var failure = await GrowingTimeout.ThrowsAsync<TopologyStartException>(
            TimeSpan.FromSeconds(8),
            timeout => StartAsync(
                new PostgresSpec { Migrations = [SqlMigration.FromSql("SELECT pg_sleep(1000)")], StartTimeout = timeout }),
            "'migrations' of topology 'postgres' was still running");

        Assert.Contains("raise StartTimeout", failure.Message, StringComparison.Ordinal);
    }

    private sealed record Seed(int Rows);
}
