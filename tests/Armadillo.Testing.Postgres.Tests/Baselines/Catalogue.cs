using Armadillo.Testing.Conformance;
using Armadillo.Testing.Postgres.Baselines;
using Armadillo.Testing.Tests.Baselines;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests.Baselines;

/// <summary>A server with one object of most kinds, in two databases, and a change for each kind in PostgreSQL's manual.</summary>
public class Catalogue : SystemFixture
{
    private const string Schema = """
        CREATE EXTENSION isn;
        CREATE EXTENSION file_fdw;
        CREATE ROLE reader;
        CREATE TYPE mood AS ENUM ('sad', 'happy');
        CREATE DOMAIN positive AS integer CHECK (VALUE > 0);
        CREATE TABLE authors (
            id integer GENERATED ALWAYS AS IDENTITY PRIMARY KEY, name text, shout text GENERATED ALWAYS AS (upper(name)) STORED);
        CREATE TABLE books (id serial PRIMARY KEY, author integer REFERENCES authors ON DELETE CASCADE, text text);
        CREATE TABLE "odd ""name"";" (value text, isbn isbn13, number float8, span interval, at timestamptz, moods mood[], bytes bytea);
        CREATE TABLE no_columns ();
        CREATE TABLE parent (n integer);
        CREATE TABLE child () INHERITS (parent);
        CREATE UNLOGGED TABLE sessions (id serial);
        CREATE TABLE events (at date) PARTITION BY RANGE (at);
        CREATE TABLE events_new PARTITION OF events FOR VALUES FROM ('2020-01-01') TO (MAXVALUE);
        CREATE TABLE audited (n integer);
        CREATE TABLE audit (what text);
        CREATE SEQUENCE tickets CACHE 20;
        CREATE SEQUENCE blocks INCREMENT 10;
        CREATE VIEW names AS SELECT name FROM authors;
        CREATE FUNCTION record() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO public.audit VALUES (TG_OP); RETURN NULL; END $$;
        CREATE FUNCTION ignore() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN END $$;
        CREATE FUNCTION same(mood, mood) RETURNS boolean LANGUAGE sql AS 'SELECT $1::text = $2::text';
        CREATE TRIGGER recorded AFTER INSERT OR DELETE ON books FOR EACH ROW EXECUTE FUNCTION record();
        CREATE TRIGGER always_recorded AFTER INSERT OR DELETE ON audited FOR EACH ROW EXECUTE FUNCTION record();
        ALTER TABLE audited ENABLE ALWAYS TRIGGER always_recorded;
        CREATE SERVER files FOREIGN DATA WRAPPER file_fdw;
        GRANT SELECT ON authors TO reader;
        INSERT INTO authors (name) VALUES ('Austen'), ('Orwell');
        INSERT INTO books (author, text) SELECT 1, string_agg(md5(n::text), '') FROM generate_series(1, 500) n;
        INSERT INTO "odd ""name"";" VALUES
            (E'\uFEFFŁódź\t\\.\n', '978-0-393-04002-9', 0.1::float8 + 0.2, '-1 month 3 days', '2024-02-29 12:00+01', '{sad}', '\x00ff');
        INSERT INTO no_columns DEFAULT VALUES;
        INSERT INTO parent VALUES (1);
        INSERT INTO child VALUES (2);
        INSERT INTO sessions DEFAULT VALUES;
        INSERT INTO audited VALUES (1);
        CREATE MATERIALIZED VIEW totals AS SELECT count(*) AS total FROM authors;
        CREATE UNIQUE INDEX ON totals (total);
        SELECT lo_from_bytea(4711, 'large');
        """;

    /// <summary>Each changes only catalogs, whose checksums decide on the slow path, so one reset can undo them all.</summary>
    private static readonly string[] _definitions =
    [
        "CREATE ACCESS METHOD a# TYPE TABLE HANDLER heap_tableam_handler",
        "CREATE AGGREGATE a# (integer) (sfunc = int4pl, stype = integer)",
        "CREATE CAST (mood AS date) WITH INOUT",
        """CREATE COLLATION c# FROM "C" """,
        "CREATE CONVERSION c# FOR 'LATIN1' TO 'UTF8' FROM iso8859_1_to_utf8",
        "ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO reader",
        "ALTER DOMAIN positive SET NOT NULL",
        "CREATE EVENT TRIGGER e# ON ddl_command_end EXECUTE FUNCTION ignore()",
        "CREATE EXTENSION citext",
        "CREATE FOREIGN DATA WRAPPER w#",
        "CREATE FOREIGN TABLE f# (line text) SERVER files OPTIONS (filename '/dev/null')",
        "CREATE OR REPLACE FUNCTION same(mood, mood) RETURNS boolean LANGUAGE sql AS 'SELECT # > 0'",
        "CREATE LANGUAGE l# HANDLER plpgsql_call_handler",
        "CREATE OPERATOR === (leftarg = mood, rightarg = mood, function = same)",
        "CREATE OPERATOR CLASS o# FOR TYPE integer USING hash AS OPERATOR 1 =, FUNCTION 1 hashint4(integer)",
        "CREATE OPERATOR FAMILY o# USING btree",
        "CREATE POLICY p# ON authors USING (id > 1)",
        "CREATE PROCEDURE p#() LANGUAGE sql AS 'SELECT 1'",
        "CREATE PUBLICATION p# FOR TABLE authors",
        "REVOKE SELECT ON authors FROM reader",
        "GRANT UPDATE (name) ON authors TO reader",
        "CREATE RULE r# AS ON DELETE TO parent DO INSTEAD NOTHING",
        "CREATE SCHEMA s#",
        "ALTER SERVER files VERSION '#'",
        "CREATE STATISTICS s# ON id, author FROM books",
        "ALTER TABLE books DISABLE TRIGGER recorded",
        "CREATE TEXT SEARCH CONFIGURATION t# (COPY = english)",
        "CREATE TEXT SEARCH DICTIONARY t# (TEMPLATE = simple)",
        "CREATE TEXT SEARCH PARSER t# (START = prsd_start, GETTOKEN = prsd_nexttoken, END = prsd_end, LEXTYPES = prsd_lextype)",
        "CREATE TEXT SEARCH TEMPLATE t# (LEXIZE = dsimple_lexize)",
        "CREATE TRANSFORM FOR mood LANGUAGE sql (FROM SQL WITH FUNCTION prsd_lextype(internal))",
        "ALTER TYPE mood ADD VALUE 'm#'",
        "CREATE USER MAPPING FOR reader SERVER files",
        "CREATE OR REPLACE VIEW names AS SELECT name || '#' AS name FROM authors",
        "ALTER DATABASE test_1 SET work_mem = '7MB'",
        "CREATE ROLE r#",
        "ALTER ROLE reader PASSWORD 'p#'",
        "GRANT pg_monitor TO reader",
        "GRANT SET ON PARAMETER log_statement TO reader",
        "CREATE SUBSCRIPTION s# CONNECTION 'host=127.0.0.1' PUBLICATION p WITH (connect = false)",
        "SET allow_in_place_tablespaces = on\n\nCREATE TABLESPACE t# LOCATION ''",
        "CREATE INDEX ON books (author)",
        "REVOKE EXECUTE ON FUNCTION pg_catalog.pi() FROM PUBLIC",
        "ALTER SEQUENCE tickets INCREMENT 2",
        "ALTER TABLE events DETACH PARTITION events_new",
        "COMMENT ON TABLE books IS '#'",
        "ALTER TABLE authors DROP COLUMN name CASCADE",
    ];

    /// <summary>The changes of a group write different tables and sequences, so none can hide that the reset misses another.</summary>
    private static readonly StateChange<PostgresServer>[][] _rowChanges =
    [
        [
            Fast("INSERT INTO authors (name) VALUES ('Woolf #')"),
            Fast("UPDATE books SET text = text || '#'"),
            Fast("MERGE INTO parent USING (VALUES (#)) new (n) ON false WHEN NOT MATCHED THEN INSERT VALUES (new.n)"),
            Fast("""UPDATE "odd ""name"";" SET number = #"""),
            Fast("INSERT INTO events VALUES ('2024-02-29')"),
        ],
        [
            Fast("DELETE FROM authors WHERE id = 1"),
            Fast("INSERT INTO no_columns DEFAULT VALUES; UPDATE child SET n = #"),
            Fast("INSERT INTO public.notes VALUES ('#')", "postgres"),
        ],
        [
            Fast("INSERT INTO authors OVERRIDING SYSTEM VALUE VALUES (2, 'Blair') ON CONFLICT (id) DO UPDATE SET name = 'Blair #'"),
            Fast("BEGIN; SAVEPOINT a; INSERT INTO parent VALUES (#); RELEASE a; COMMIT"),
            Fast("ALTER SEQUENCE tickets RESTART WITH #"),
            Fast("DELETE FROM authors", "second_db"),
        ],
        [
            Fast("TRUNCATE authors, books, sessions RESTART IDENTITY"),
            Fast("BEGIN; TRUNCATE parent; COPY parent FROM PROGRAM 'echo #'; COMMIT"),
        ],
        [Fast("CREATE TEMPORARY TABLE scratch (id serial PRIMARY KEY, text text); INSERT INTO parent VALUES (#)")],

        // These commit no logged row, so another write would hide a reset that takes the database for unchanged.
        [Fast("INSERT INTO sessions DEFAULT VALUES")],
        [Fast("BEGIN; INSERT INTO authors (name) VALUES ('rolled back'); ROLLBACK")],
        [Fast("SELECT nextval('tickets')"), Fast("SELECT setval('books_id_seq', #)")],
    ];

    public Catalogue()
        : this(new PostgresSpec())
    {
    }

    protected Catalogue(PostgresSpec server)
        : base(server with
        {
            Name = "db",
            Migrations = [SqlMigration.FromSql(Schema)],
            CacheMigrations = false,
            Settings = new Dictionary<string, string>
            {
                ["synchronous_commit"] = "off",
                ["max_prepared_transactions"] = "2",
                ["wal_level"] = "logical",
            },
        })
    {
    }

    /// <summary>In each statement, <c>#</c> stands for a random number. A longer run gives each change a reset of its own.</summary>
    public static IReadOnlyList<StateChange<PostgresServer>> Changes { get; } =
    [
        .. _rowChanges.SelectMany(Combine),
        Fast("SELECT nextval('blocks')") with { MayLeaveNoTrace = true },
        Fast("CREATE TABLE passing (id serial PRIMARY KEY); DROP TABLE passing; ANALYZE\n\nVACUUM FULL parent")
            with { MayLeaveNoTrace = true },
        new("a procedure that keeps committing", LeaveProcedureAsync) { IsFast = true },
        new("a test database", static (server, _, token) => server.CreateDatabaseAsync(token)) { IsFast = true, MayLeaveNoTrace = true },
        new("an instance", static (server, random, token) => server.Instances.CreateAsync($"i{random.Next()}", token)) { IsFast = true },
        new("a deleted instance", static (server, _, token) => server.Instances.All[0].DeleteAsync(token)),
        Slow("INSERT INTO audited VALUES (#)"),
        Slow("DELETE FROM authors; REFRESH MATERIALIZED VIEW totals"),
        Slow("DELETE FROM authors; REFRESH MATERIALIZED VIEW CONCURRENTLY totals"),
        Slow("CREATE DATABASE d#"),
        Slow("DROP DATABASE test_1 WITH (FORCE)", "postgres"),
        Slow("SELECT lo_put(4711, 0, '#')"),
        Slow("ALTER SYSTEM SET work_mem = '9MB'"),
        Slow("SELECT pg_create_physical_replication_slot('s#')"),
        Slow("BEGIN; INSERT INTO events VALUES ('2025-01-01'); PREPARE TRANSACTION 't#'"),
        Slow("CREATE TABLE t# (n integer)", "template1"),
        .. ResetRounds.Or(0) > 0 ? _definitions.Select(sql => Slow(sql)) : [new("all definitions", DefineAllAsync)],
    ];

    protected override async Task OnStartedAsync(CancellationToken cancellationToken)
    {
        var server = GetServer<PostgresServer>();
        await server.Instances.CreateAsync("second", cancellationToken);
        await RunAsync(server, "CREATE TABLE notes (text text); INSERT INTO notes VALUES ('seed')", "postgres", cancellationToken);
    }

    private static async Task LeaveProcedureAsync(PostgresServer server, Random random, CancellationToken cancellationToken)
    {
        const string Loop = "DO $$ BEGIN LOOP INSERT INTO child VALUES (-1); COMMIT; PERFORM pg_sleep(0.02); END LOOP; END $$";
        const string Sleepers = "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'";
        var running = Record.ExceptionAsync(() => RunAsync(server, Loop, "test_1", CancellationToken.None));
        while (!running.IsCompleted && await server.SuperuserClient.QueryAsync(Sleepers, static _ => 1, cancellationToken) is [])
        {
            await Task.Yield();
        }
    }

    /// <summary>Checks for each definition that the checksums notice it, on which the choice of the slow path rests.</summary>
    private static async Task DefineAllAsync(PostgresServer server, Random random, CancellationToken cancellationToken)
    {
        var catalogs = await SystemCatalogs.ListAsync(server.SuperuserClient, cancellationToken);
        await using var connection = await server.Access.OpenForResetAsync("test_1", cancellationToken);
        var before = await HashAsync();
        foreach (var sql in _definitions)
        {
            await Slow(sql).ApplyAsync(server, random, cancellationToken);
            var after = await HashAsync();
            Assert.True(SystemCatalogs.FindChanged(before, after) is not null, $"No checksum has changed with: {sql}");
            before = after;
        }

        // Spare test databases appear at any time.
        async Task<Dictionary<string, string>> HashAsync() => new(
        [
            .. await catalogs.HashAsync(connection, static _ => true, cancellationToken),
            .. await catalogs.HashSharedAsync(
                server.SuperuserClient, "SELECT oid FROM pg_database WHERE datname <> 'test_1'", cancellationToken),
        ]);
    }

    private static StateChange<PostgresServer>[] Combine(StateChange<PostgresServer>[] group)
    {
        var name = string.Join(" | ", group.Select(change => change.Name));
        return ResetRounds.Or(0) > 0 ? group : [new(name, ApplyAllAsync) { IsFast = true }];

        async Task ApplyAllAsync(PostgresServer server, Random random, CancellationToken cancellationToken)
        {
            foreach (var change in group)
            {
                await change.ApplyAsync(server, random, cancellationToken);
            }
        }
    }

    private static StateChange<PostgresServer> Fast(string sql, string database = "test_1") => Slow(sql, database) with { IsFast = true };

    private static StateChange<PostgresServer> Slow(string sql, string database = "test_1") =>
        new(sql, (server, random, token) => RunAsync(server, sql.Replace("#", $"{random.Next(100, 1_000_000)}"), database, token));

    /// <summary>An empty line separates statements that cannot be in one transaction.</summary>
    private static async Task RunAsync(PostgresServer server, string sql, string database, CancellationToken cancellationToken)
    {
        // A prepared transaction of the same round may hold a lock for good.
        await using var connection = new NpgsqlConnection(
            $"{server.SuperuserConnectionString};Database={database};Pooling=false;Options=-c lock_timeout=2s");
        await connection.OpenAsync(cancellationToken);
        foreach (var statement in sql.Split("\n\n"))
        {
            await using var command = new NpgsqlCommand(statement, connection);
            await command.ExecuteNonQueryAsync(cancellationToken);
        }
    }
}
