using Npgsql;

namespace Armadillo.Testing.Postgres.Tests.Baselines;

/// <summary>Tables with so many rows that the reset undoes only the changed ones, and changes to them.</summary>
public class SeededTables(PostgresSpec server)
    : SystemFixture(server with { Name = "db", Superuser = true, Migrations = [SqlMigration.FromSql(Schema)] })
{
    /// <summary>
    /// Names the transactions that wrote a row of each large table which no change touches. A reload of the table would write it again.
    /// </summary>
    public const string Witnesses = """
        SELECT concat_ws(' ', (SELECT xmin FROM items WHERE id = 0), (SELECT xmin FROM parts WHERE id = 0),
            (SELECT xmin FROM documents WHERE id = 0), (SELECT xmin FROM events WHERE id = 0), (SELECT xmin FROM events WHERE id = -1),
            (SELECT xmin FROM keyless WHERE n = -1), (SELECT xmin FROM unlogged WHERE id = 0), (SELECT xmin FROM "odd ""one" WHERE r = 0))
        """;

    /// <summary>All rows and sequences. It costs a fraction of a dump, which the conformance suite compares.</summary>
    public const string Content = """
        SELECT string_agg(relname || ' ' || md5(query_to_xml(CASE relkind
            WHEN 'S' THEN format('SELECT last_value, is_called FROM %I', relname)
            ELSE format('SELECT count(*), sum(hashtextextended(t::text, 0)) FROM ONLY %I t', relname)
            END, true, false, '')::text), chr(10) ORDER BY relname)
        FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'S')
        """;

    private const string Schema = """
        CREATE TABLE items (id int PRIMARY KEY, code text UNIQUE DEFERRABLE, stock int);
        INSERT INTO items SELECT n, md5(n::text), n FROM generate_series(0, 3000) n;
        CREATE TABLE parts (id serial PRIMARY KEY, item int REFERENCES items ON DELETE CASCADE ON UPDATE CASCADE) WITH (fillfactor = 70);
        INSERT INTO parts VALUES (0, 0); INSERT INTO parts (item) SELECT generate_series(1, 1500);
        CREATE TABLE documents (id int PRIMARY KEY, body text);
        INSERT INTO documents SELECT id, string_agg(md5(id || '.' || n), '') FROM generate_series(0, 20) id, generate_series(1, 1700) n
            GROUP BY id;
        INSERT INTO documents SELECT generate_series(21, 1000);
        CREATE TABLE events (id int, kind int) PARTITION BY LIST (kind);
        CREATE TABLE even PARTITION OF events FOR VALUES IN (0); CREATE TABLE odd PARTITION OF events DEFAULT;
        INSERT INTO events SELECT n, abs(n % 2) FROM generate_series(-1, 2400) n;
        CREATE TABLE keyless (n int, note json); CREATE TABLE heir () INHERITS (keyless);
        INSERT INTO keyless VALUES (-1); INSERT INTO keyless SELECT n % 50 FROM generate_series(1, 1500) n; INSERT INTO heir VALUES (1);
        CREATE UNLOGGED TABLE unlogged (id int PRIMARY KEY, n int); INSERT INTO unlogged SELECT generate_series(0, 5000);
        CREATE TABLE "odd ""one" (
            r int GENERATED ALWAYS AS IDENTITY (MINVALUE 0), gone int, part text, twice int GENERATED ALWAYS AS (2 * r) STORED, low float8);
        ALTER TABLE "odd ""one" DROP gone;
        INSERT INTO "odd ""one" (part, low) SELECT E'\uFEFFŁ\t\\.\n' || n, n / 7.0 FROM generate_series(0, 1200) n;
        CREATE TABLE emptied (id int PRIMARY KEY); INSERT INTO emptied SELECT generate_series(1, 1200);
        CREATE TABLE small (id int); INSERT INTO small SELECT generate_series(1, 200);
        """;

    /// <summary>In each statement, <c>#</c> stands for a number from 1 to 1,000. An empty line separates transactions.</summary>
    public static IReadOnlyList<string> Changes { get; } =
    [
        "INSERT INTO items SELECT max(id) + 1, 'new ' || max(id), # FROM items; INSERT INTO parts (item) SELECT max(id) FROM items",
        "UPDATE items SET stock = -# WHERE id IN (#, 3000 - #)",
        "UPDATE items SET id = -id WHERE id = #",
        "UPDATE items a SET code = b.code FROM items b WHERE a.id IN (#, 3000 - #) AND b.id = 3000 - a.id",
        "DELETE FROM items WHERE id BETWEEN # AND # + 300",
        "DELETE FROM items WHERE id > 2000 + #\n\nVACUUM items",
        "UPDATE items SET stock = stock WHERE id % 100 = # % 100 AND id > 0",
        "WITH gone AS (DELETE FROM keyless WHERE n = # % 50 RETURNING *) INSERT INTO keyless SELECT * FROM gone LIMIT 29",
        "INSERT INTO keyless VALUES (# % 50), (# % 50)",
        "DELETE FROM ONLY keyless WHERE ctid = (SELECT max(ctid) FROM ONLY keyless WHERE n = # % 50)",
        "INSERT INTO items VALUES (#, 'taken', 0) ON CONFLICT (id) DO UPDATE SET stock = -1",
        "UPDATE parts SET item = NULL WHERE id = #",
        "COPY events FROM PROGRAM 'seq -f %g,1 5000 5300' (FORMAT csv)",
        "UPDATE documents SET body = overlay(body PLACING '-' FROM 50 * #) WHERE id = 1 + # % 20",
        "DELETE FROM documents WHERE id = 1 + # % 20\n\nVACUUM documents",
        "UPDATE events SET kind = 1 - kind WHERE id BETWEEN # AND # + 3",
        "UPDATE unlogged SET n = # WHERE id = 5 * #; DELETE FROM unlogged WHERE id = #",
        """UPDATE "odd ""one" SET low = -low, r = DEFAULT WHERE r = #""",
        "TRUNCATE emptied",
        "BEGIN; TRUNCATE emptied; INSERT INTO emptied SELECT generate_series(#, # + 1199); COMMIT",
        "DELETE FROM emptied WHERE id = #",
        "DELETE FROM items WHERE id = #\n\nVACUUM FULL items\n\nUPDATE items SET stock = 0 WHERE id = # + 1",
        "VACUUM FULL keyless, documents, unlogged",
        "CLUSTER items USING items_code_key\n\nALTER TABLE items SET WITHOUT CLUSTER",
        "VACUUM (FREEZE) items, parts, keyless, events",
        "BEGIN; DELETE FROM items WHERE id = #; TRUNCATE emptied; INSERT INTO keyless VALUES (#); ROLLBACK",
        "BEGIN; SAVEPOINT a; DELETE FROM items WHERE id = #; ROLLBACK TO a; UPDATE items SET stock = 0 WHERE id = # + 500; COMMIT",
        "SELECT FROM items WHERE id = # FOR UPDATE",
        "UPDATE small SET id = id WHERE id = 1 + # % 200",
    ];

    public async Task<string?> RunAsync(string sql)
    {
        await using var connection = await OpenAsync();
        return await RunAsync(connection, sql);
    }

    public static async Task<string?> RunAsync(NpgsqlConnection connection, string sql)
    {
        object? result = null;
        foreach (var statement in sql.Split("\n\n"))
        {
            await using var command = new NpgsqlCommand(statement, connection);
            result = await command.ExecuteScalarAsync();
        }

        return result?.ToString();
    }

    protected async Task<NpgsqlConnection> OpenAsync()
    {
        var connection = new NpgsqlConnection($"{this["db"].Access["connectionString"]};Pooling=false");
        await connection.OpenAsync();
        return connection;
    }
}
