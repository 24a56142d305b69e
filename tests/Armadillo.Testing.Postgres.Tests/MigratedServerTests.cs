using System.Diagnostics;
using Armadillo.Testing.FailureData;
using Armadillo.Testing.Postgres.Records;
using Microsoft.EntityFrameworkCore;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests;

/// <summary>What migrations may do, and what the copies of their result have.</summary>
[Slow]
public sealed class MigratedServerTests(MigratedServerTests.Migrated migrated) : TestsInDirectory("armadillo-migrated-"),
    IClassFixture<MigratedServerTests.Migrated>
{
    private const string Schema = """
        CREATE ROLE "Reader";
        GRANT CREATE ON DATABASE :DBNAME TO "Reader" WITH GRANT OPTION;
        REVOKE TEMP ON DATABASE :DBNAME FROM PUBLIC;
        COMMENT ON DATABASE :DBNAME IS 'it''s 100% ours';
        CREATE ROLE reader LOGIN PASSWORD 'secret';
        CREATE EXTENSION dblink;
        CREATE TABLE books (title text);
        GRANT SELECT ON books TO reader;
        CREATE TYPE mood AS ENUM ('happy', 'sad');
        DO $$ BEGIN EXECUTE format('ALTER DATABASE %I SET search_path TO shop, public', current_database()); END $$;
        """;

    private enum Mood
    {
        Happy,
        Sad,
    }

    private PostgresServer Server => migrated.Server;

    [Fact]
    public async Task Each_copy_has_the_settings_the_privileges_and_the_comment_of_the_migrated_database()
    {
        const string Query = """
            SELECT concat_ws(' ', has_database_privilege('Reader', oid, 'CREATE WITH GRANT OPTION'),
                has_database_privilege('Reader', oid, 'TEMP'), shobj_description(oid, 'pg_database'))
            FROM pg_database WHERE datname = current_database()
            """;
        await using var first = await Server.CreateDatabaseAsync();
        await using var second = await Server.CreateDatabaseAsync();

        foreach (var database in new PostgresDatabase[] { first, second, Server.Queue.MainDatabase })
        {
            Assert.Equal("t f it's 100% ours", await database.ExecuteScalarAsync<string>(Query));
            Assert.Equal("shop, public", await database.ExecuteScalarAsync<string>("SHOW search_path"));
        }

        Assert.Equal("shop, public", await (await Server.Instances.CreateAsync("wiki")).ExecuteScalarAsync<string>("SHOW search_path"));
        Assert.True(await first.ExecuteScalarAsync<bool>("SELECT to_tsvector('running') @@ to_tsquery('run')"), "English is the default");
    }

    [Fact]
    public async Task Migrations_may_create_roles_and_untrusted_extensions()
    {
        await using var database = await Server.CreateDatabaseAsync();

        await database.ExecuteAsync("SET ROLE reader; SELECT * FROM books; RESET ROLE");
        var refused = await Assert.ThrowsAsync<PostgresException>(() => database.ExecuteAsync("CREATE EXTENSION file_fdw"));

        Assert.Equal("42501", refused.SqlState);
        const string Owner = "SELECT tableowner::text FROM pg_tables WHERE tablename = 'books'";
        Assert.Equal("tester", await database.ExecuteScalarAsync<string>(Owner));
    }

    [Fact]
    public async Task A_migration_may_leave_connections_open_and_its_commands_have_no_time_limit_of_their_own() =>
        Assert.Equal(0, await Server.Queue.MainDatabase.ExecuteScalarAsync<int>("SELECT seconds FROM command_timeout"));

    [Fact]
    public async Task Extensions_and_Entity_Framework_migrations_work()
    {
        await using var database = await Server.CreateDatabaseAsync();
        await using var orders = new OrdersContext(database.ConnectionString);

        Assert.Equal("1", await database.ExecuteScalarAsync<string>("SELECT 'tea=>1'::hstore -> 'tea'"));
        Assert.Empty(await orders.Database.GetPendingMigrationsAsync());
        Assert.Equal(1, await orders.Database.ExecuteSqlRawAsync("INSERT INTO orders VALUES (1)"));
    }

    [Fact]
    public async Task The_data_source_can_be_configured()
    {
        await using var database = await Server.CreateDatabaseAsync();

        Assert.Equal(Mood.Sad, await database.ExecuteScalarAsync<Mood>("SELECT 'sad'::mood"));
        Assert.Equal(Mood.Happy, await (await Server.Instances.CreateAsync("diary")).ExecuteScalarAsync<Mood>("SELECT 'happy'::mood"));
    }

    [Fact]
    public async Task A_backup_can_contain_extensions_that_only_a_superuser_may_create()
    {
        const string Roles = "SELECT string_agg(rolname, ' ' ORDER BY rolname) FROM pg_roles";
        var blog = await Server.Instances.CreateAsync("blog");
        await blog.ExecuteAsync("CREATE TABLE posts (id integer); COMMENT ON TABLE posts IS 'what people write'");
        var roles = await blog.ExecuteScalarAsync<string>(Roles);
        var file = Path.Combine(Root, "blog.dump");

        await blog.BackUpAsync(file);
        await blog.RestoreAsync(file);

        await blog.ExecuteAsync("ALTER TABLE posts ADD COLUMN title text");
        Assert.Equal("what people write", await blog.ExecuteScalarAsync<string>("SELECT obj_description('posts'::regclass)"));
        Assert.Equal(roles, await blog.ExecuteScalarAsync<string>(Roles));
    }

    [Fact]
    public async Task The_log_of_a_failed_test_is_free_of_checkpoints_for_copies()
    {
        await using var database = await Server.CreateDatabaseAsync();
        await Assert.ThrowsAsync<PostgresException>(() => database.ExecuteAsync("SELECT missing"));

        var log = await File.ReadAllTextAsync(Server.Instance.Log.StandardErrorPath);

        Assert.Contains("missing", log, StringComparison.Ordinal);
        Assert.DoesNotContain("checkpoint", log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_command_of_a_paused_test_reaches_its_own_database_without_showing_the_password()
    {
        await using var database = await Server.CreateDatabaseAsync();
        using var commands = new ConnectCommandLines(Root);

        var line = await commands.WriteAsync(new PostgresRecords(Server, database).GetConnectCommand());

        var start = new ProcessStartInfo("sh", ["-c", $"{line} -XAtwc 'SELECT current_database()' 2>&1"]) { RedirectStandardOutput = true };
        using var shell = Process.Start(start)!;
        Assert.Equal(database.Name, (await shell.StandardOutput.ReadToEndAsync()).Trim());
        Assert.DoesNotContain(database.Password, line, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_server_maps_no_file_of_the_shared_memory_directory_which_a_kill_would_leave()
    {
        var maps = await File.ReadAllTextAsync($"/proc/{Server.Instance.ProcessId}/maps");

        Assert.Contains("/pg_dynshmem/", maps, StringComparison.Ordinal);
        Assert.DoesNotContain("/dev/shm/", maps, StringComparison.Ordinal);
    }

    private static async Task MigrateOrdersAsync(string connectionString, CancellationToken cancellationToken)
    {
        await using var context = new OrdersContext(connectionString);
        await context.Database.MigrateAsync(cancellationToken);
    }

    private static async Task LeaveConnectionOpenAsync(string connectionString, CancellationToken cancellationToken)
    {
        var seconds = new NpgsqlConnectionStringBuilder(connectionString).CommandTimeout;
        await using var command = NpgsqlDataSource.Create(connectionString)
            .CreateCommand($"CREATE TABLE command_timeout AS SELECT {seconds} AS seconds");
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    public sealed class Migrated() : StartedServer(new()
    {
        Extensions = ["hstore"],
        Migrations =
        [
            SqlMigration.FromCode("orders", MigrateOrdersAsync),
            SqlMigration.FromSql(Schema),
            SqlMigration.FromCode("careless", LeaveConnectionOpenAsync),
        ],
        CacheMigrations = false,
        ConfigureDataSource = static builder => builder.MapEnum<Mood>("mood"),
    });
}
