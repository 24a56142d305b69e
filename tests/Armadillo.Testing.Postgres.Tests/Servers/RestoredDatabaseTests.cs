using System.Diagnostics;
using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Postgres.Servers;
using Npgsql;
using Xunit.Abstractions;

namespace Armadillo.Testing.Postgres.Tests.Servers;

/// <summary>The database of an application that keeps its connections while tests change and restore the data.</summary>
public sealed class RestoredDatabaseTests(ITestOutputHelper output) : ServerTestBase
{
    private const string Schema = """
        CREATE TABLE authors (id integer GENERATED ALWAYS AS IDENTITY PRIMARY KEY, name text, shout text GENERATED ALWAYS AS (upper(name)) STORED);
        CREATE TABLE books (id serial PRIMARY KEY, author integer REFERENCES authors ON DELETE CASCADE, text text);
        CREATE UNLOGGED TABLE sessions (id integer);
        CREATE TABLE events (at date) PARTITION BY RANGE (at);
        CREATE TABLE events_new PARTITION OF events FOR VALUES FROM ('2020-01-01') TO (MAXVALUE);
        CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'books stay'; END $$;
        CREATE TRIGGER books_stay BEFORE DELETE ON books FOR EACH ROW EXECUTE FUNCTION refuse();
        INSERT INTO authors (name) VALUES ('Austen'), ('Orwell');
        INSERT INTO books (author, text) VALUES (1, repeat('Emma', 5000));
        """;

    private const string Content = """
        SELECT concat((SELECT string_agg(a::text, ';' ORDER BY id) FROM authors a), (SELECT string_agg(concat(id, author, md5(text)), ';' ORDER BY id) FROM books),
            (SELECT count(*) FROM sessions), (SELECT count(*) FROM events), (SELECT last_value FROM books_id_seq), (SELECT last_value FROM authors_id_seq))
        """;

    [Fact]
    public async Task Rows_and_sequences_are_restored_while_connections_stay_open()
    {
        await using var server = await StartAsync(Migration.FromSql(Schema));
        var restored = await RestoredDatabase.CreateAsync(server, _ => throw new InvalidOperationException("There is no reason to restart."), CancellationToken.None);
        await restored.RememberAsync(CancellationToken.None);
        await using var connection = await restored.Database.DataSource.OpenConnectionAsync();
        var before = await ReadAsync(Content);

        foreach (var change in new[]
        {
            "INSERT INTO authors (name) VALUES ('Woolf')",
            "UPDATE books SET text = 'short'",
            "UPDATE authors SET name = 'Blair' WHERE id = 2",
            "DELETE FROM authors WHERE id = 2; INSERT INTO events VALUES ('2024-02-29')",
            "INSERT INTO sessions VALUES (1)",
            "TRUNCATE authors, books RESTART IDENTITY",
            "SELECT nextval('books_id_seq')",
            "CREATE TEMPORARY TABLE scratch (id integer); INSERT INTO books (text) VALUES (repeat('x', 100000))",
            "SELECT 1",
        })
        {
            await ReadAsync(change);
            var started = Stopwatch.GetTimestamp();
            Assert.Null(await restored.RestoreAsync(CancellationToken.None));
            output.WriteLine($"{Stopwatch.GetElapsedTime(started).TotalMilliseconds:0.0} ms after {change}");
            Assert.Equal((change, before), (change, await ReadAsync(Content)));
        }

        async Task<string?> ReadAsync(string sql)
        {
            await using var command = new NpgsqlCommand(sql, connection);
            return (await command.ExecuteScalarAsync())?.ToString();
        }
    }

    [Fact]
    public async Task After_a_change_of_the_schema_the_application_gets_a_new_database()
    {
        var restarts = 0;
        await using var server = await StartAsync(Migration.FromSql(Schema));
        var restored = await RestoredDatabase.CreateAsync(server, _ => Task.FromResult(restarts++), CancellationToken.None);
        await restored.RememberAsync(CancellationToken.None);

        for (var test = 1; test <= 2; test++)
        {
            await restored.Database.ExecuteAsync("ALTER TABLE authors DROP COLUMN name CASCADE");
            Assert.Contains("changed the schema", await restored.RestoreAsync(CancellationToken.None), StringComparison.Ordinal);
            Assert.Equal(test, restarts);
            Assert.Equal("AUSTEN", await restored.Database.ExecuteScalarAsync<string>("SELECT shout FROM authors WHERE name = 'Austen'"));
            await using var connection = new NpgsqlConnection(restored.Database.ConnectionString);
            await connection.OpenAsync();
            await using var command = new NpgsqlCommand("SELECT 1", connection);
            Assert.Equal(1, await command.ExecuteScalarAsync());
            Assert.Null(await restored.RestoreAsync(CancellationToken.None));
        }
    }

    [Fact]
    public async Task Rows_that_the_application_adds_at_each_start_do_not_add_up()
    {
        await using var server = await StartAsync(Migration.FromSql(Schema));
        RestoredDatabase restored = null!;
        restored = await RestoredDatabase.CreateAsync(server, _ => StartApplicationAsync(), CancellationToken.None);
        await StartApplicationAsync();
        await restored.RememberAsync(CancellationToken.None);
        var before = await restored.Database.ExecuteScalarAsync<string>(Content);

        foreach (var change in new[] { "ALTER TABLE books ADD COLUMN year integer", "DELETE FROM authors WHERE id > 1" })
        {
            await restored.Database.ExecuteAsync(change);
            await restored.RestoreAsync(CancellationToken.None);
            Assert.Equal(before, await restored.Database.ExecuteScalarAsync<string>(Content));
        }

        Task StartApplicationAsync() => restored.Database.ExecuteAsync("INSERT INTO authors (name) VALUES ('Woolf')");
    }

    [Fact]
    public async Task The_first_rows_of_an_application_stay_when_the_log_of_changes_no_longer_has_them()
    {
        await using var server = await StartAsync(Migration.FromSql(Schema));
        var restored = await RestoredDatabase.CreateAsync(server, _ => Task.CompletedTask, CancellationToken.None);
        var id = await restored.Database.ExecuteScalarAsync<uint>("SELECT oid FROM pg_database WHERE datname = current_database()");
        await restored.Database.ExecuteAsync("INSERT INTO authors (name) VALUES ('Woolf')");
        Assert.Single((await new ChangedTables(server.SuperuserClient, id).BeginAsync(CancellationToken.None))!.Value.Files);

        // The server keeps 64 MB.
        const string Filling = "SELECT pg_logical_emit_message(true, 'test', repeat('x', 100000)) FROM generate_series(1, 900)";
        await server.SuperuserClient.ExecuteAsync([Filling, "CHECKPOINT"], CancellationToken.None);
        await restored.RememberAsync(CancellationToken.None);
        await restored.Database.ExecuteAsync("UPDATE authors SET name = 'Blair' WHERE id = 2");
        await restored.RestoreAsync(CancellationToken.None);

        var names = await restored.Database.ExecuteScalarAsync<string>("SELECT string_agg(name, ' ' ORDER BY id) FROM authors");
        Assert.Equal("Austen Orwell Woolf", names);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task What_the_application_creates_at_its_start_stays(bool replacesDatabase)
    {
        const string Names = "SELECT concat((SELECT string_agg(name, ' ' ORDER BY name) FROM authors), ' ', (SELECT string_agg(name, ' ') FROM roles), ' ', (SELECT count(*) FROM books))";
        await using var server = await StartAsync(Migration.FromSql(Schema));
        RestoredDatabase restored = null!;
        restored = await RestoredDatabase.CreateAsync(server, _ => StartApplicationAsync(), CancellationToken.None);
        await StartApplicationAsync();
        await restored.RememberAsync(CancellationToken.None);
        var before = await restored.Database.ExecuteScalarAsync<string>(Names);
        Assert.Contains("Woolf admin", before, StringComparison.Ordinal);
        await StartApplicationAsync();

        foreach (var change in new[] { "DELETE FROM authors WHERE name = 'Woolf'", "INSERT INTO roles VALUES ('guest')", "DROP TABLE roles", "UPDATE roles SET name = 'guest'", "SELECT 1" })
        {
            await restored.Database.ExecuteAsync(change);
            await restored.RestoreAsync(CancellationToken.None);
            Assert.Equal((change, before), (change, await restored.Database.ExecuteScalarAsync<string>(Names)));
        }

        // As EnsureCreated and MigrateAsync of Entity Framework Core do, some after EnsureDeleted.
        async Task StartApplicationAsync()
        {
            if (replacesDatabase)
            {
                await using var administration = NpgsqlDataSource.Create(new NpgsqlConnectionStringBuilder(restored.Database.ConnectionString) { Database = "postgres" }.ConnectionString);
                foreach (var statement in new[] { $"DROP DATABASE {restored.Database.Name} WITH (FORCE)", $"CREATE DATABASE {restored.Database.Name}" })
                {
                    await using var command = administration.CreateCommand(statement);
                    await command.ExecuteNonQueryAsync();
                }

                await restored.Database.ExecuteAsync(Schema);
            }

            await restored.Database.ExecuteAsync("""
                CREATE TABLE IF NOT EXISTS roles (name text PRIMARY KEY);
                INSERT INTO roles VALUES ('admin') ON CONFLICT DO NOTHING;
                INSERT INTO authors (name) SELECT 'Woolf' WHERE NOT EXISTS (SELECT FROM authors WHERE name = 'Woolf')
                """);
        }
    }
}
