using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.EntityFrameworkCore;
using Npgsql;
using static Armadillo.Testing.Postgres.Tests.ChosenNamesTests;

namespace Armadillo.Testing.Postgres.Tests.Confinement;

/// <summary>The server has the database <c>test_1</c> and the roles <c>tester</c> and <c>accountant</c> of others.</summary>
[Slow]
public sealed class ConfinedMigrationTests(UntouchedServer foreign) : IClassFixture<UntouchedServer>, IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("armadillo-confined-").FullName;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        Directory.Delete(_directory, recursive: true);
        await foreign.AssertHasSameRolesAndDatabasesAsync();
    }

    [Fact]
    public async Task A_script_that_reaches_outside_its_database_is_refused_before_it_changes_anything()
    {
        var include = Path.Combine(_directory, "include.sql");
        await File.WriteAllTextAsync(include, "/* start /* over */ again; */ drop\r\ndatabase test_1 with (force);");
        (string Script, string Action)[] cases =
        [
            ("\\connect test_1\nDROP TABLE invoices", "connect to the database test_1"),
            ("\\c postgres\nCREATE TABLE stray ()", "run: CREATE TABLE stray"),
            ("\\c postgres\nSET default_transaction_read_only = off; SELECT 1 INTO stray", "run: SET default_transaction_read_only"),
            ("CREATE DATABASE shop", "run: CREATE DATABASE shop"),
            ($"\\set file '{include}'\n\\i :file", "run: drop  database test_1"),
            ("SELECT 'DROP' || ' DATABASE test_1' \\gexec", "run: DROP DATABASE test_1"),
            ("ALTER SYSTEM SET work_mem = 99", "run: ALTER SYSTEM"),
            ("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = 'test_1'", "run: SELECT pg_terminate_backend"),
            ("CREATE EXTENSION dblink; DO $$ BEGIN PERFORM dblink_exec('dbname=test_1', 'DROP TABLE invoices'); END $$", "run: DO"),
            ("CREATE TABLE t AS SELECT * FROM dblink('dbname=test_1', 'DELETE FROM invoices RETURNING 1') t (i int)", "run: CREATE TABLE"),
            ("SELECT pg_create_physical_replication_slot('replica_1', true)", "run: SELECT pg_create_physical_replication_slot"),
            ("ALTER DATABASE test_1 OWNER TO CURRENT_USER", "change the database test_1"),
            ("CREATE ROLE clerk; GRANT ALL ON DATABASE test_1 TO clerk", "change the database test_1"),
            ("REASSIGN OWNED BY tester TO CURRENT_USER", "change the database "),
            ("UPDATE pg_database SET datallowconn = false WHERE datname = 'test_1'", "change the database test_1"),
            ("SELECT 1 \\; ALTER DATABASE test_1 SET work_mem = 99", "change the settings of the database test_1"),
            ("COMMENT ON DATABASE test_1 IS 'mine'", "change the comment of the database test_1"),
            ("DROP ROLE IF EXISTS accountant; CREATE ROLE accountant", "change the role accountant"),
            ("BEGIN; SAVEPOINT s; ALTER USER tester PASSWORD 'other'; COMMIT", "change the role tester"),
            ("DO $$ BEGIN EXECUTE 'ALTER ' || 'ROLE accountant LOGIN'; EXCEPTION WHEN OTHERS THEN END $$", "change the role accountant"),
            ("ALTER ROLE ALL SET work_mem = 99", "change the settings of all roles"),
            ("REVOKE accountant FROM tester", "change the members of the role accountant"),
            ("CREATE FUNCTION public.setup() RETURNS void LANGUAGE sql AS 'DROP ROLE accountant'; SELECT setup()", "change the role acc"),
            ("""
                CREATE FUNCTION a() RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN b('tester'); END $$;
                DO $EF$ BEGIN IF true THEN
                    CREATE FUNCTION b(name text) RETURNS int LANGUAGE plpgsql AS $$
                        BEGIN EXECUTE format('ALTER ROLE %I NOLOGIN', name); RETURN 1; END $$;
                END IF; END $EF$;
                CREATE TABLE log (id int); INSERT INTO log VALUES (a())
                """, "change the role tester"),
        ];
        foreach (var (script, action) in cases)
        {
            await AssertRefusedAsync(SqlMigration.FromSql(script), action);
        }
    }

    [Fact]
    public async Task Code_that_reaches_outside_its_database_is_refused_too()
    {
        await AssertRefusedAsync(
            SqlMigration.FromCode("other", (connection, _) => QueryAsync($"{connection};Database=test_1", "DROP TABLE invoices")),
            "connect to the database test_1");
        await AssertRefusedAsync(Run("DROP DATABASE test_1 WITH (FORCE)"), "run: DROP DATABASE test_1");
        await AssertRefusedAsync(Run("CREATE TABLE t (); ALTER ROLE accountant RENAME TO clerk"), "change the role accountant");

        static SqlMigration Run(string sql) => SqlMigration.FromCode("code", (connection, _) => QueryAsync(connection, sql));
    }

    [Fact]
    public async Task A_migration_keeps_the_rights_of_a_superuser_in_its_database_and_its_roles_are_removed()
    {
        var script = SqlMigration.FromSql("""
            CREATE EXTENSION pg_freespacemap;
            CREATE ROLE "app's owner" BYPASSRLS;
            COMMENT ON ROLE "app's owner" IS 'owns the tables';
            CREATE USER draft PASSWORD 'größe' IN ROLE "app's owner", pg_monitor;
            ALTER ROLE draft RENAME TO app;
            ALTER ROLE app SET work_mem = 88;
            ALTER DATABASE :"DBNAME" OWNER TO "app's owner";
            GRANT CONNECT ON DATABASE :"DBNAME" TO accountant;
            GRANT app TO accountant;
            CREATE ROLE admin CREATEROLE; SET ROLE admin; CREATE ROLE a1; CREATE ROLE a2; GRANT a1 TO a2; RESET ROLE;
            GRANT accountant TO tester; -- It is a member already.
            DO $$ BEGIN IF to_regrole('accountant') IS NULL THEN CREATE ROLE accountant; ALTER ROLE accountant LOGIN; END IF; END $$;
            SET ROLE "app's owner";
            DO $$ BEGIN CREATE TABLE notes (text text); END $$;
            SET SESSION AUTHORIZATION app;
            BEGIN;
            DO $$ BEGIN INSERT INTO notes VALUES (current_user); END $$;
            INSERT INTO notes VALUES (current_user), ('; DROP DATABASE test_1'), (E'\'; DROP ROLE tester');
            COMMIT;
            RESET SESSION AUTHORIZATION;
            CREATE FUNCTION word() RETURNS text LANGUAGE sql AS $$ SELECT 'größe' WHERE 'grant it to me' <> 'dblink(' $$;
            SELECT word() \gset
            DO $$ BEGIN /* revoke tokens from users */ COMMIT; END $$;
            INSERT INTO notes VALUES (:'word');
            COPY notes FROM STDIN;
            ALTER SYSTEM
            \.
            CREATE FUNCTION add_tenant(name text) RETURNS void LANGUAGE plpgsql AS $$ BEGIN EXECUTE format('CREATE ROLE %I', name); END $$;
            SELECT add_tenant('tenant');
            CREATE INDEX CONCURRENTLY ON notes (text);
            """);
        var lookup = SqlMigration.FromCode("lookup", async (connectionString, _) =>
        {
            var name = new NpgsqlConnectionStringBuilder(connectionString).Database;
            var query = $"SELECT count(*) FROM pg_database WHERE datname = '{name}'";
            Assert.Equal(1L, await QueryAsync($"{connectionString};Database=postgres", query));
        });

        await using var fixture = CreateFixture(script, lookup);
        await fixture.StartAsync();

        Assert.Equal(
            "app|app|; DROP DATABASE test_1|'; DROP ROLE tester|größe|ALTER SYSTEM",
            await QueryAsync(fixture.ConnectionString, "SET ROLE app; SELECT string_agg(text, '|') FROM notes"));
        var owner = await QueryAsync(fixture.ConnectionString, "SELECT tableowner::text FROM pg_tables WHERE tablename = 'notes'");
        Assert.Equal("app's owner", owner);
    }

    [Fact]
    public async Task Ordinary_SQL_with_the_names_of_shared_objects_has_its_result()
    {
        var script = SqlMigration.FromSql("""
            CREATE TABLE role AS SELECT 1 AS id, 'admin' AS name; CREATE TABLE comment AS SELECT 1 AS id;
            CREATE TABLE parameter AS SELECT 1 AS id; CREATE TABLE database AS SELECT 1 AS id; CREATE TABLE result (v text);
            CREATE FUNCTION role_of(int) RETURNS text LANGUAGE sql AS $$
                SELECT role.name FROM role JOIN comment ON role.id = comment.id JOIN parameter ON parameter.id = role.id
                    JOIN database ON database.id = $1 $$;
            CREATE PROCEDURE backfill() LANGUAGE plpgsql AS $$ BEGIN INSERT INTO result VALUES ('filled'); COMMIT; END $$;
            DO $$ BEGIN EXECUTE 'ALTER TABLE role ADD x int'; CALL backfill(); END $$;
            SELECT role_of(1) \gset
            INSERT INTO result VALUES (:'role_of');
            """);
        var code = SqlMigration.FromCode("code", async (connectionString, token) =>
        {
            await using var source = NpgsqlDataSource.Create(connectionString);
            await using var command = source.CreateCommand("SELECT role_of($1)");
            command.Parameters.AddWithValue(1);
            Assert.Equal("admin", await command.ExecuteScalarAsync(token));
        });

        await using var fixture = CreateFixture(script, code);
        await fixture.StartAsync();

        Assert.Equal("filled admin", await QueryAsync(fixture.ConnectionString, "SELECT string_agg(v, ' ') FROM result"));
    }

    [Fact]
    public async Task A_statement_that_would_behave_differently_inside_the_check_fails_with_the_cause()
    {
        var routines = SqlMigration.FromSql("""
            CREATE FUNCTION add_role(name text) RETURNS text LANGUAGE plpgsql AS
                $$ BEGIN EXECUTE format('CREATE ROLE %I', name); RETURN 'SELECT 1'; END $$;
            CREATE FUNCTION add_quietly(name text) RETURNS void LANGUAGE plpgsql AS $$ BEGIN PERFORM add_role(name); END $$;
            CREATE PROCEDURE add_and_commit() LANGUAGE plpgsql AS $$ BEGIN CREATE ROLE committed; COMMIT; END $$;
            SELECT add_role('result_is_not_used');
            """);
        (SqlMigration Migration, string Cause)[] cases =
        [
            (SqlMigration.FromSql("SELECT add_role('a') \\gexec"), "cannot return a result: SELECT add_role"),
            (SqlMigration.FromSql("SELECT add_role('a') \\gset"), "an existing server returns no result of what changes roles"),
            (SqlMigration.FromSql("CALL add_and_commit()"), "cannot commit or roll back: CALL add_and_commit"),
            (Run("SELECT add_quietly(lower('A')); SELECT add_role('b')"), "cannot return a result: SELECT add_role"),
        ];
        foreach (var (migration, cause) in cases)
        {
            await using var fixture = CreateFixture(routines, migration);

            var failure = await Assert.ThrowsAnyAsync<Exception>(() => fixture.StartAsync());

            Assert.Contains(cause, failure.Message, StringComparison.Ordinal);
        }

        static SqlMigration Run(string sql) => SqlMigration.FromCode("code", (connection, _) => QueryAsync(connection, sql));
    }

    [Theory]
    [InlineData("ALTER DATABASE store SET work_mem = 99", true)]
    [InlineData("\\c store", true)]
    [InlineData("GRANT CONNECT ON DATABASE store TO PUBLIC", false)]
    [InlineData("CREATE DATABASE chinook;\n\\c chinook\nCREATE TABLE albums ()", false)]
    [InlineData("CREATE TABLE albums (); CREATE DATABASE store", false)]
    public async Task A_migration_that_names_its_database_fails_with_the_remedy(string script, bool isExisting)
    {
        var spec = new PostgresSpec { Database = "store", Migrations = [SqlMigration.FromSql(script)], CacheMigrations = false };
        await using var fixture = new PostgresFixture
        {
            InitialSpec = isExisting ? spec with { ExistingServer = foreign.ConnectionString } : spec,
        };

        var failure = await Assert.ThrowsAnyAsync<Exception>(() => fixture.StartAsync());

        Assert.Contains("In place of its name, write :\"DBNAME\"", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_migration_may_drop_and_create_its_own_database()
    {
        await using var fixture = CreateFixture(SqlMigration.FromCode("EF Core", async (connectionString, token) =>
        {
            await using var context = new DbContext(new DbContextOptionsBuilder().UseNpgsql(connectionString).Options);
            Assert.True(await context.Database.EnsureDeletedAsync(token));
            Assert.True(await context.Database.EnsureCreatedAsync(token));
            await context.Database.ExecuteSqlRawAsync("CREATE TABLE notes AS SELECT 7", token);
        }));

        await fixture.StartAsync();

        Assert.Equal(7, await QueryAsync(fixture.ConnectionString, "SELECT * FROM notes"));
    }

    [Fact]
    public async Task Parallel_runs_share_the_roles_of_their_migrations_until_the_last_one_ends()
    {
        var migration = SqlMigration.FromSql("""
            DO $$ BEGIN
                IF to_regrole('anon') IS NULL THEN CREATE ROLE anon; END IF;
                IF to_regrole('authenticator') IS NULL THEN CREATE ROLE authenticator LOGIN PASSWORD 'secret'; END IF;
            END $$;
            GRANT anon TO authenticator;
            """);
        var fixtures = Enumerable.Range(0, 4).Select(_ => CreateFixture(migration)).ToList();
        try
        {
            await Task.WhenAll(fixtures.Select(fixture => fixture.StartAsync()));
            foreach (var fixture in fixtures)
            {
                var login = $"{fixture.ConnectionString};Username=authenticator;Password=secret";
                Assert.Equal("anon", await QueryAsync(login, "SET ROLE anon; SELECT current_user::text"));
                await fixture.DisposeAsync();
            }
        }
        finally
        {
            await Task.WhenAll(fixtures.Select(fixture => fixture.DisposeAsync().AsTask()));
        }
    }

    [Fact]
    public async Task What_others_change_during_a_statement_is_not_blamed_on_the_migration()
    {
        await foreign.RunAsync("CREATE ROLE leaving");
        var migration = SqlMigration.FromCode("waiting", async (connectionString, token) =>
        {
            await using var source = NpgsqlDataSource.Create(connectionString);
            await using var holder = await source.OpenConnectionAsync(token);
            await new NpgsqlCommand("SELECT pg_advisory_lock(1)", holder).ExecuteNonQueryAsync(token);
            var statement = QueryAsync(connectionString, "DO $$ BEGIN CREATE ROLE app; PERFORM pg_advisory_lock(1); END $$");
            await foreign.WaitUntilAsync("SELECT EXISTS (SELECT FROM pg_locks WHERE locktype = 'advisory' AND NOT granted)");
            await foreign.RunAsync("DROP ROLE leaving; CREATE ROLE arriving");
            await new NpgsqlCommand("SELECT pg_advisory_unlock(1)", holder).ExecuteNonQueryAsync(token);
            await statement;
        });

        await using (var fixture = CreateFixture(migration))
        {
            await fixture.StartAsync();
        }

        // This fails if the run has taken the role for its own and removed it.
        await foreign.RunAsync("DROP ROLE arriving");
    }

    [Fact]
    public async Task Migrations_reach_the_server_with_the_TLS_of_its_connection_string()
    {
        using var key = RSA.Create(2048);
        var request = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        var root = Path.Combine(_directory, "root.crt");
        await File.WriteAllTextAsync(root, certificate.ExportCertificatePem());

        // The server writes the files itself, so that they belong to its user. It accepts a key only with mode 0600.
        await WriteOnServerAsync(certificate.ExportCertificatePem(), "server.crt");
        await WriteOnServerAsync(key.ExportPkcs8PrivateKeyPem(), "server.key");
        await foreign.RunAsync("ALTER SYSTEM SET ssl = on");
        await foreign.RunAsync("SELECT pg_reload_conf()");
        const string Insert = "INSERT INTO sessions SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()";
        await using var fixture = new PostgresFixture
        {
            InitialSpec = new()
            {
                ExistingServer = $"{foreign.ConnectionString};SSL Mode=VerifyCA;Root Certificate={root};Channel Binding=Require",
                Migrations =
                [
                    SqlMigration.FromSql($"CREATE TABLE sessions (ssl boolean); {Insert}"),
                    SqlMigration.FromCode("code", (connection, _) => QueryAsync(connection, Insert)),
                ],
            },
        };

        await fixture.StartAsync();

        Assert.Equal(2L, await QueryAsync(fixture.ConnectionString, "SELECT count(*) FROM sessions WHERE ssl"));

        Task WriteOnServerAsync(string text, string name) =>
            foreign.RunAsync($"COPY (SELECT string_to_table('{text}', chr(10))) TO PROGRAM 'umask 077; cat > {name}'");
    }

    [Fact]
    public async Task The_transaction_of_a_migration_tool_spans_the_checked_statements()
    {
        await File.WriteAllTextAsync(
            Path.Combine(_directory, "V1__a.sql"),
            "CREATE TEMP TABLE names ON COMMIT DROP AS SELECT 'kept' AS v; CREATE ROLE reader; CREATE TABLE result AS TABLE names;");

        await using var fixture = CreateFixture([.. SqlMigration.FromDirectory(_directory)]);
        await fixture.StartAsync();

        Assert.Equal("kept", await QueryAsync(fixture.ConnectionString, "SELECT v FROM result"));
    }

    private PostgresFixture CreateFixture(params SqlMigration[] migrations) =>
        new() { InitialSpec = new() { ExistingServer = foreign.ConnectionString, Migrations = migrations } };

    private async Task AssertRefusedAsync(SqlMigration migration, string action)
    {
        await using var fixture = CreateFixture(migration);

        var failure = await Assert.ThrowsAnyAsync<Exception>(() => fixture.StartAsync());

        Assert.Contains($"must stay in its own database, but this one would {action}", failure.Message, StringComparison.Ordinal);
    }
}
