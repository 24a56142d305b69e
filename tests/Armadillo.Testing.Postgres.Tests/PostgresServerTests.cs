using Microsoft.EntityFrameworkCore;
using Npgsql;
using Npgsql.Replication;

namespace Armadillo.Testing.Postgres.Tests;

/// <summary>Servers without a fixture, each with a cache of its own.</summary>
public sealed class PostgresServerTests : ServerTestBase
{
    [Fact]
    public async Task Later_starts_use_the_cache_even_without_migrations()
    {
        for (var start = 0; start < 2; start++)
        {
            await using var server = await StartAsync();
            await using var database = await server.CreateDatabaseAsync();
            Assert.Equal(1, await database.ExecuteScalarAsync<int>("SELECT 1"));
        }
    }

    [Fact]
    public async Task The_log_of_a_failed_test_is_free_of_checkpoints_for_copies()
    {
        await using var server = await StartAsync(Migration.FromSql("CREATE TABLE t (id integer)"));
        await using var database = await server.CreateDatabaseAsync();
        await Assert.ThrowsAsync<PostgresException>(() => database.ExecuteAsync("SELECT missing"));

        var log = await File.ReadAllTextAsync(server.Instance.Log.StandardErrorPath);

        Assert.Contains("missing", log, StringComparison.Ordinal);
        Assert.DoesNotContain("checkpoint", log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Migrations_run_again_only_after_they_change()
    {
        var runs = 0;
        var migration = Migration.FromCode("count", (database, token) =>
        {
            runs++;
            return database.ExecuteAsync("CREATE TABLE t (id integer)", cancellationToken: token);
        });

        for (var start = 0; start < 2; start++)
        {
            await using var server = await StartAsync(migration);
            await using var database = await server.CreateDatabaseAsync();
            Assert.Equal(0, await database.ExecuteScalarAsync<long>("SELECT count(*) FROM t"));
        }

        Assert.Equal(1, runs);
        await using (await StartAsync(migration, Migration.FromSql("INSERT INTO t VALUES (1)")))
        {
            Assert.Equal(2, runs);
        }
    }

    [Fact]
    public async Task Migrations_run_again_after_a_file_that_they_read_has_changed()
    {
        var (script, data) = (Path.Combine(Root, "pets.sql"), Path.Combine(Root, "pets of today.csv"));
        await File.WriteAllTextAsync(script, $"CREATE TABLE pets (name text);\n\\copy pets from '{data}' csv\n");

        foreach (var pet in new[] { "cat", "armadillo" })
        {
            await File.WriteAllTextAsync(data, pet + "\n");
            await using var server = await StartAsync(Migration.FromFile(script));
            await using var database = await server.CreateDatabaseAsync();
            Assert.Equal(pet, await database.ExecuteScalarAsync<string>("SELECT name FROM pets"));
        }
    }

    [Fact]
    public async Task Settings_of_the_migrated_database_apply_to_its_copies()
    {
        const string SetSearchPath = "DO $$ BEGIN EXECUTE format('ALTER DATABASE %I SET search_path TO shop, public', current_database()); END $$";
        await using var server = await StartAsync(Migration.FromSql(SetSearchPath));
        await using var first = await server.CreateDatabaseAsync();
        await using var second = await server.CreateDatabaseAsync();

        foreach (var database in new PostgresDatabase[] { first, second, await server.Instances.CreateAsync("blog") })
        {
            Assert.Equal("shop, public", await database.ExecuteScalarAsync<string>("SHOW search_path"));
        }

        Assert.True(await first.ExecuteScalarAsync<bool>("SELECT to_tsvector('running') @@ to_tsquery('run')"), "English is the usual default for text searches");
    }

    [Fact]
    public async Task Code_that_has_captured_other_values_is_another_migration()
    {
        static Migration CreateTable(string name)
        {
            Func<string> quote = () => $"\"{name}\"";
            return Migration.FromCode("table", (database, token) => database.ExecuteAsync($"CREATE TABLE {quote()} (id integer)", cancellationToken: token));
        }

        foreach (var name in new[] { "posts", "orders" })
        {
            await using var server = await StartAsync(CreateTable(name));
            await using var database = await server.CreateDatabaseAsync();
            Assert.Equal(0, await database.ExecuteScalarAsync<long>($"SELECT count(*) FROM {name}"));
        }
    }

    [Fact]
    public async Task A_migration_may_leave_connections_open()
    {
        await using var server = await StartAsync(Migration.FromCode("careless", async (database, token) =>
        {
            await using var command = NpgsqlDataSource.Create(database.ConnectionString).CreateCommand("CREATE TABLE t (id integer)");
            await command.ExecuteNonQueryAsync(token);
        }));
        await using var database = await server.CreateDatabaseAsync();

        Assert.Equal(0, await database.ExecuteScalarAsync<long>("SELECT count(*) FROM t"));
    }

    [Fact]
    public async Task A_migration_that_does_not_commit_is_an_error()
    {
        NpgsqlConnection? connection = null;
        var migration = Migration.FromCode("forgetful", async (database, token) =>
        {
            connection = new NpgsqlConnection(database.ConnectionString);
            await connection.OpenAsync(token);
            await using var command = new NpgsqlCommand("BEGIN; CREATE TABLE t (id integer)", connection);
            await command.ExecuteNonQueryAsync(token);
        });

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => StartAsync(migration));

        Assert.Contains("A migration has returned before its work was done or committed (idle in transaction: CREATE TABLE t (id integer))", failure.Message, StringComparison.Ordinal);
        GC.KeepAlive(connection);
    }

    [Fact]
    public async Task Two_servers_that_fill_the_cache_at_once_both_work()
    {
        var spec = new PostgresSpec { Migrations = [Migration.FromSql("CREATE TABLE t (id integer)")], CacheDirectory = Cache };
        var servers = await Task.WhenAll(StartAsync(spec), StartAsync(spec));

        foreach (var server in servers)
        {
            await using var database = await server.CreateDatabaseAsync();
            Assert.Equal(0, await database.ExecuteScalarAsync<long>("SELECT count(*) FROM t"));
            await server.DisposeAsync();
        }

        Assert.All(Directory.GetDirectories(Cache), entry => Assert.True(File.Exists(Path.Combine(entry, "password"))));
    }

    [Theory]
    [InlineData("CREATE TABLE t (id integer);\nCREATE TABEL u (id integer);", "line 2: ERROR:  syntax error at or near \"TABEL\"")]
    [InlineData("SELECT 1/0", "division by zero")]
    public async Task A_failed_migration_is_reported_with_its_line_and_error(string sql, string cause)
    {
        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => StartAsync(Migration.FromSql(sql)));

        Assert.Contains("Migration 'SQL' failed: ", failure.Message, StringComparison.Ordinal);
        Assert.Contains(cause, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failed_migration_in_code_is_reported_with_its_error()
    {
        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => StartAsync(Migration.FromCode("prices", (database, token) => database.ExecuteAsync("SELECT price FROM nothing", cancellationToken: token))));

        Assert.Contains("Migration 'prices' failed: relation \"nothing\" does not exist (SQLSTATE 42P01)", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Data_survives_a_kill_and_new_databases_work_afterwards()
    {
        await using var server = await StartAsync(Migration.FromSql("CREATE TABLE t (id integer)"));
        await using var database = await server.CreateDatabaseAsync();
        await database.ExecuteAsync("INSERT INTO t VALUES (42)");

        await server.Instance.KillAsync();
        await server.Instance.RestartAsync();

        Assert.Equal(42, await database.ExecuteScalarAsync<int>("SELECT id FROM t"));
        for (var count = 0; count < 4; count++)
        {
            await using var next = await server.CreateDatabaseAsync();
            Assert.Equal(0, await next.ExecuteScalarAsync<long>("SELECT count(*) FROM t"));
        }

        Assert.Empty(server.Topology.CrashReports.All);
    }

    [Fact]
    public async Task CreateDatabaseAsync_reports_why_a_database_cannot_be_created()
    {
        await using var server = await StartAsync();
        await using (var source = NpgsqlDataSource.Create(server.SuperuserConnectionString))
        {
            await using var command = source.CreateCommand("ALTER DATABASE template_tests RENAME TO gone");
            await command.ExecuteNonQueryAsync();
        }

        var taken = new List<TestDatabase>();
        var failure = await Assert.ThrowsAsync<PostgresException>(async () =>
        {
            while (taken.Count < 100)
            {
                taken.Add(await server.CreateDatabaseAsync());
            }
        });

        Assert.Contains("template_tests", failure.MessageText, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Spec_problems_are_reported_together_and_say_what_to_do()
    {
        var failure = await Assert.ThrowsAsync<SpecException>(() => StartAsync(new PostgresSpec
        {
            Version = 9,
            Extensions = ["a\"b"],
            Settings = new Dictionary<string, string> { ["port"] = "5432" },
            Migrations = [Migration.FromFile("no-such.sql")],
        }));

        Assert.Equal(4, failure.Problems.Count);
        Assert.Contains("Version is 9; it must be 15 or later.", failure.Message, StringComparison.Ordinal);
        Assert.Contains("CopyToOutputDirectory", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_version_that_is_not_installed_is_an_error_that_lists_the_installed_ones()
    {
        var failure = await Assert.ThrowsAsync<SpecException>(() => StartAsync(new PostgresSpec { Version = 99 }));

        Assert.Contains("PostgreSQL 99 is not installed. There is: ", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Extensions_and_Entity_Framework_migrations_work()
    {
        await using var server = await StartAsync(new PostgresSpec
        {
            Extensions = ["hstore"],
            Migrations =
            [
                Migration.FromCode("orders", async (database, token) =>
                {
                    await using var context = new OrdersContext(database.ConnectionString);
                    await context.Database.MigrateAsync(token);
                }),
            ],
        });
        await using var database = await server.CreateDatabaseAsync();

        Assert.Equal("1", await database.ExecuteScalarAsync<string>("SELECT 'tea=>1'::hstore -> 'tea'"));
        await using var orders = new OrdersContext(database.ConnectionString);
        Assert.Empty(await orders.Database.GetPendingMigrationsAsync());
        Assert.Equal(1, await orders.Database.ExecuteSqlRawAsync("INSERT INTO orders VALUES (1)"));
    }

    [Fact]
    public async Task A_test_can_follow_changes_by_logical_replication_with_new_and_with_cached_data()
    {
        var spec = new PostgresSpec { Settings = new Dictionary<string, string> { ["wal_level"] = "logical" } };
        for (var start = 0; start < 2; start++)
        {
            await using var server = await StartAsync(spec);
            await using var database = await server.CreateDatabaseAsync();
            await using var connection = new LogicalReplicationConnection(database.ConnectionString);

            await connection.Open();

            Assert.Equal("changes", (await connection.CreatePgOutputReplicationSlot("changes", temporarySlot: true)).Name);
        }
    }

    [Fact]
    public async Task A_backup_can_contain_extensions_that_only_a_superuser_may_create()
    {
        await using var server = await StartAsync(new PostgresSpec { Extensions = ["dblink"] });
        var blog = await server.Instances.CreateAsync("blog");
        await blog.ExecuteAsync("CREATE TABLE posts (id integer); COMMENT ON TABLE posts IS 'what people write'");
        var file = Path.Combine(Root, "blog.dump");
        await blog.BackUpAsync(file);

        await blog.RestoreAsync(file);

        await blog.ExecuteAsync("ALTER TABLE posts ADD COLUMN title text");
        Assert.Equal("what people write", await blog.ExecuteScalarAsync<string>("SELECT obj_description('posts'::regclass)"));
        Assert.Equal(["postgres", "tester", blog.User], await ListRolesAsync(blog));
    }

    private static async Task<IEnumerable<string>> ListRolesAsync(PostgresDatabase database) =>
        (await database.ExecuteScalarAsync<string[]>("SELECT array_agg(rolname::text ORDER BY rolname <> 'postgres', rolname <> 'tester') FROM pg_roles WHERE rolname !~ '^pg_'"))!;
}
