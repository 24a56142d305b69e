using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.RequestFailures;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Npgsql;

namespace Armadillo.Testing.Containers.Tests;

/// <summary>The PostgreSQL kit with an image in place of the installed programs. The image behaves as the official one does.</summary>
public sealed class PostgresImageTests : ContainerTest
{
    private const string Image = "armadillo-tests/postgres:15";

    /// <summary>
    /// The parts of the official entry point that matter: it fills an empty directory, and starts the server once without a port. With
    /// <c>STALL</c>, the next start waits at a pipe for that many seconds before it takes clients. Like that of TimescaleDB, the image
    /// preloads a library in its configuration, and its first start needs that.
    /// </summary>
    private const string EntryPoint = """
        #!/bin/bash
        set -e
        export PATH=$(echo /usr/lib/postgresql/*/bin):/usr/sbin:/usr/bin
        case "$1" in -*) set -- postgres "$@" ;; esac
        if [ "$1" = postgres ] && [ ! -s "$PGDATA/PG_VERSION" ]; then
          initdb --username=postgres --pwfile=<(echo "$POSTGRES_PASSWORD") -D "$PGDATA" $POSTGRES_INITDB_ARGS
          echo "shared_preload_libraries = 'pg_stat_statements'" >> "$PGDATA/postgresql.conf"
          echo "logging_collector = on" >> "$PGDATA/postgresql.conf"
          pg_ctl -D "$PGDATA" -o "$(printf '%q ' "${@:2}" -c listen_addresses='' -p 5432)" -w start
          psql -v ON_ERROR_STOP=1 --username postgres --no-password --no-psqlrc \
            -c 'CREATE EXTENSION pg_stat_statements' -c 'SELECT count(*) FROM pg_stat_statements' -c 'DROP EXTENSION pg_stat_statements'
          pg_ctl -D "$PGDATA" -m immediate -w stop
          if [ -n "$STALL" ]; then
            file=$PGDATA/pg_logical/replorigin_checkpoint
            mv "$file" /tmp/origins
            mkfifo "$file"
            ({ rm "$file"; sleep "$STALL"; cat /tmp/origins; } > "$file" &)
          fi
        fi
        exec "$@"
        """;

    /// <summary>Copies programs and their libraries to their real paths, because directories such as /lib are links.</summary>
    private const string CopyPrograms = """
        copy() { for file; do directory=$(realpath "$(dirname "$file")"); mkdir -p "root$directory"; cp -L "$file" "root$directory/"; done; }
        server=$(ls -d /usr/lib/postgresql/*/bin | tail -1)
        programs="$(ls $server/postgres $server/initdb $server/pg_ctl $server/psql $server/pg_dump* $server/pg_restore)"
        programs="$programs $(command -v pgbouncer || echo /usr/sbin/pgbouncer) /bin/bash /bin/sh /bin/sleep"
        programs="$programs $server/pg_basebackup /bin/chmod /bin/cat /bin/mv /bin/rm /usr/bin/mkfifo"
        modules=$(ls ${server%bin}lib/*.so | grep -v llvmjit)
        copy $programs $modules $(ldd $programs $modules | grep -o '/[^ :]*\.so[^ :]*' | sort -u)
        for program in $server/*; do ln -sf "$program" root/usr/bin/; done
        for directory in /usr/share/postgresql /usr/share/zoneinfo/Etc /usr/lib/locale/C.utf8; do
          mkdir -p root$directory; cp -rL $directory/. root$directory
        done
        mkdir -p root/var/run/postgresql
        chmod 1777 root/var/run/postgresql root/tmp
        cp /etc/passwd root/etc/
        printf '%s\n' "$ENTRY_POINT" > root/entrypoint.sh
        chmod +x root/entrypoint.sh
        """;

    private static bool _exists;

    [Fact]
    [Needs("container-engine")]
    public Task Databases_snapshots_and_backups_work_as_with_an_installed_server() => TestServerAsync(static _ => { }, usesCache: true);

    /// <summary>
    /// As on Windows, the engine has other paths, and can access neither the files nor the loopback address of the tests.
    /// </summary>
    [Fact]
    [Needs("container-engine")]
    public async Task Databases_and_backups_work_with_a_remote_engine()
    {
        using var engine = EnginePort.Open();
        await TestServerAsync(
            options => (options.Containers.Engine, options.Containers.HasSeparatePaths) = ($"tcp://127.0.0.1:{engine.Port}", true),
            usesCache: false);
    }

    [Fact]
    [Needs("container-engine")]
    public Task A_server_and_its_replica_in_containers_are_reset() => TestResetsAsync(engine: null, "slow reset of [^\n]*$");

    [Fact]
    [Needs("container-engine")]
    [MatrixOnly(nameof(A_server_and_its_replica_in_containers_are_reset))]
    public async Task A_server_and_its_replica_are_reset_with_a_remote_engine()
    {
        using var remote = EnginePort.Open();
        await TestResetsAsync($"tcp://127.0.0.1:{remote.Port}", "fresh topology");
    }

    /// <summary>As on Windows. Armadillo.Testing.Desktop.Tests has the same paths on both sides.</summary>
    [Fact]
    [Needs("container-engine")]
    public async Task With_a_remote_engine_the_slow_path_is_a_fresh_topology_unless_the_baseline_was_captured()
    {
        await CreateImageAsync();
        using var remote = EnginePort.Open();
        await using var tests = new TestSeries<InContainer>(() => new InContainer($"tcp://127.0.0.1:{remote.Port}", replicas: 0));

        var output = await tests.RunAsync(() => tests.Fixture.RunAsync("DROP TABLE t"));

        Assert.Contains("fresh topology", output, StringComparison.Ordinal);
        await tests.RunAsync(async () =>
        {
            Assert.Equal("700", await tests.Fixture.RunAsync("SHOW max_files_per_process"));
            await tests.Fixture.CaptureBaselineAsync();
            await tests.Fixture.RunAsync("DROP TABLE t");
            await RunAsSuperuserAsync("DO $$ BEGIN PERFORM lo_create(1); PERFORM lo_export(1, 'stray'); END $$");
            await tests.Fixture.ResetAsync();
            Assert.Equal(42, await tests.Fixture.RunAsync("SELECT id FROM t"));
            Assert.Equal(0L, await RunAsSuperuserAsync("SELECT count(*) FROM pg_ls_dir('.') name WHERE name = 'stray'"));

            var data = await RunAsSuperuserAsync("SHOW data_directory");
            await RunAsSuperuserAsync($"CREATE TABLESPACE elsewhere LOCATION '{data}/pg_commit_ts'");
            await tests.Fixture.CaptureBaselineAsync();
            await tests.Fixture.RunAsync("DROP TABLE t");
            var refusal = await Assert.ThrowsAsync<TopologyUnusableException>(() => tests.Fixture.ResetAsync());
            Assert.Contains("is a symbolic link", refusal.Message, StringComparison.Ordinal);
        });

        async Task<object?> RunAsSuperuserAsync(string sql)
        {
            await using var source = NpgsqlDataSource.Create(tests.Fixture.GetServer<PostgresServer>().SuperuserConnectionString);
            await using var command = source.CreateCommand(sql);
            return await command.ExecuteScalarAsync();
        }
    }

    [Fact]
    [Needs("container-engine")]
    public async Task Failure_points_inject_an_error_and_a_crash_into_a_container()
    {
        await CreateImageAsync();
        await using var tests = new TestSeries<ObservedInContainer>(() => new());
        var system = tests.Fixture;

        await tests.RunAsync(async () =>
        {
            await system["db"].FailurePoints.SetAsync(Requests.Writing("t"), PostgresErrors.Deadlock);
            await system["db"].FailurePoints.SetAsync(Requests.Reading("t"), Fail.Crash);

            Assert.Equal("40P01", (await Assert.ThrowsAsync<PostgresException>(() => system.RunAsync("DELETE FROM t"))).SqlState);
            await Assert.ThrowsAsync<NpgsqlException>(() => system.RunAsync("SELECT id FROM t"));
            Assert.True(Assert.Single(system.Topology.CrashReports.ForCurrentTest).WasExpected);
        });
        await tests.RunAsync(async () => Assert.Equal(42, await system.RunAsync("SELECT id FROM t")));
    }

    private static async Task TestResetsAsync(string? engine, string slowPath)
    {
        await CreateImageAsync();
        await using var tests = new TestSeries<InContainer>(() => new InContainer(engine, replicas: 1));
        var system = tests.Fixture;

        Assert.Equal("", await tests.RunAsync(async () =>
        {
            await system.RunAsync("UPDATE t SET id = 43");
            await system.GetServer<PostgresServer>().WaitForReplicasAsync();
            Assert.Equal(43, await system.RunAsync("SELECT id FROM t", "db-replica-1"));
        }));
        system.Services.GetRequiredService<IOptions<TestOptions>>().Value.VerifyReset = false;
        Assert.Matches(slowPath, await tests.RunAsync(() => system.GetServer<PostgresServer>().Replicas[0].PromoteAsync()));
        Assert.Matches(engine is null ? "slow reset of db:" : slowPath, await tests.RunAsync(() => system.RunAsync("DROP TABLE t")));
        await tests.RunAsync(async () =>
            Assert.Equal(42, await system.RunAsync("SELECT id FROM t WHERE pg_is_in_recovery()", "db-replica-1")));
    }

    private async Task TestServerAsync(Action<ArmadilloOptions> configure, bool usesCache)
    {
        if (!OperatingSystem.IsWindows())
        {
            // The server runs as another user when the tests run as root.
            File.SetUnixFileMode(Root, File.GetUnixFileMode(Root) | UnixFileMode.OtherExecute);
        }

        await CreateImageAsync();
        var scripts = Directory.CreateDirectory(Path.Combine(Root, "scripts", "views")).Parent!.FullName;
        await File.WriteAllTextAsync(Path.Combine(scripts, "schema.sql"), $"\\ir views/all.sql\n\\i ../types.sql\n\\i {Path.Combine(Root, "more", "functions.sql")}\n");
        Directory.CreateDirectory(Path.Combine(Root, "more"));
        await File.WriteAllTextAsync(Path.Combine(Root, "types.sql"), "CREATE TYPE mood AS ENUM ('happy');\n");
        await File.WriteAllTextAsync(Path.Combine(Root, "more", "functions.sql"), "\\copy t from 'views/numbers.csv'\n");
        await File.WriteAllTextAsync(Path.Combine(scripts, "views", "numbers.csv"), "43\n");
        await File.WriteAllTextAsync(Path.Combine(scripts, "views", "all.sql"), "CREATE VIEW v AS SELECT * FROM t;\n");
        await using var services = new ServiceCollection().AddArmadillo(options =>
        {
            options.RootDirectory = Root;
            configure(options);
        }).AddPostgres().BuildServiceProvider();
        var spec = new PostgresSpec
        {
            Image = Image,
            PgBouncer = true,
            PgBouncerImage = Image,

            // initdb and two starts take long on a busy machine.
            StartTimeout = TimeSpan.FromMinutes(5),
            CacheDirectory = Path.Combine(Root, "cache"),
            Adjust = topology => usesCache ? topology with { Instances = [.. topology.Instances.Select(SlowDownRecovery)] } : topology,
            Migrations =
            [
                SqlMigration.FromSql("CREATE TABLE t (id integer);\nCOPY t FROM stdin;\n42\n\\."),
                SqlMigration.FromFile(Path.Combine(scripts, "schema.sql")),
            ],
        };
        for (var startsLeft = usesCache ? 2 : 1; startsLeft > 0; startsLeft--)
        {
            await using var server = await services.GetRequiredService<IPostgresStarter>().StartAsync(spec);
            Assert.Equal(Image, server.Topology.ServerDescription);
            await using var database = await server.CreateDatabaseAsync();
            Assert.Equal("42,43", await database.ExecuteScalarAsync<string>("SELECT string_agg(id::text, ',' ORDER BY id) FROM v WHERE 'happy'::mood IS NOT NULL"));
            Assert.NotNull(await database.ExecuteScalarAsync<string>("SHOW pg_stat_statements.track"));
            await using var pooled = new NpgsqlConnection(database.PooledConnectionString);
            await pooled.OpenAsync();
            if (startsLeft > 1)
            {
                continue;
            }

            var blog = await server.Instances.CreateAsync("blog");
            var backup = Path.Combine(Root, "blog.dump");
            await blog.BackUpAsync(backup);
            await blog.ExecuteAsync("DELETE FROM t");
            await blog.RestoreAsync(backup);
            Assert.Equal(42, await blog.ExecuteScalarAsync<int>("SELECT min(id) FROM t"));
        }

        Assert.Equal(usesCache ? 1 : 0, Directory.Exists(spec.CacheDirectory) ? Directory.GetDirectories(spec.CacheDirectory).Length : 0);
        if (!usesCache)
        {
            return;
        }

        SqlMigration[] broken = [SqlMigration.FromSql("SELECT 1"), SqlMigration.FromSql("SELECT 1;\nCREATE TABEL t ()")];
        var failure = await Assert.ThrowsAsync<TopologyStartException>(() =>
            services.GetRequiredService<IPostgresStarter>().StartAsync(
                spec with { Adjust = static topology => topology, Migrations = broken }));
        Assert.Contains("Migration 'SQL' failed: line 2: ERROR", failure.Message, StringComparison.Ordinal);
    }

    private static InstanceSpec SlowDownRecovery(InstanceSpec instance) =>
        instance with { Environment = context => [.. instance.Environment(context), new("STALL", "2")] };

    /// <summary>Creates the image once for all tests of the class.</summary>
    private static async Task CreateImageAsync()
    {
        if (!_exists)
        {
            await ImportedImage.CreateAsync(Image, CopyPrograms, ["ENV PATH=/usr/sbin:/usr/bin", "ENTRYPOINT [\"/entrypoint.sh\"]", "CMD [\"postgres\"]"], ("ENTRY_POINT", EntryPoint));
            _exists = true;
        }
    }

    [ObserveConnections]
    private sealed class ObservedInContainer() : InContainer(engine: null, replicas: 0, verifiesReset: false);

    private class InContainer(string? engine, int replicas, bool verifiesReset = true) : SystemFixture(new PostgresSpec
    {
        Name = "db",
        Replicas = replicas,
        Image = Image,
        StartTimeout = TimeSpan.FromMinutes(5),

        // A remote engine caches nothing, but only a server that may be cached is restarted after its migrations.
        CacheMigrations = engine is not null,
        Migrations =
        [
            SqlMigration.FromSql("CREATE TABLE t AS SELECT 42 AS id"),
            SqlMigration.FromSql("ALTER SYSTEM SET max_files_per_process = 700"),
            ],
    })
    {
        public async Task<object?> RunAsync(string sql, string server = "db")
        {
            await using var source = NpgsqlDataSource.Create(this[server].Access["connectionString"]);
            await using var command = source.CreateCommand(sql);
            return await command.ExecuteScalarAsync();
        }

        protected override void ConfigureServices(IServiceCollection services) => services
            .Configure<ArmadilloOptions>(options => options.Containers.Engine = engine ?? options.Containers.Engine)
            .Configure<ArmadilloOptions>(options => options.Containers.HasSeparatePaths = engine is not null)
            .Configure<ArmadilloOptions>(options => options.Containers.IsEngineNearby = true)
            .Configure<TestOptions>(options => (options.VerifyReset, options.CleanupTimeout) = (verifiesReset, TimeSpan.FromMinutes(5)));
    }
}
