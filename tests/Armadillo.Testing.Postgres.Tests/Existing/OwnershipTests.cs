using System.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Postgres.Programs;
using Armadillo.Testing.Tests.Baselines;
using static Armadillo.Testing.Postgres.Tests.ChosenNamesTests;

namespace Armadillo.Testing.Postgres.Tests.Existing;

/// <summary>A developer uses the same server as the tests. Each test has its own server, because much of this stays on it.</summary>
[Slow]
public sealed class OwnershipTests : IAsyncLifetime
{
    private const string CreateOwner = "DO $$ BEGIN IF to_regrole('shop_owner') IS NULL THEN CREATE ROLE shop_owner; END IF; END $$";

    private readonly ForeignServer _foreign = new();
    private readonly string _hostDirectory = Directory.CreateTempSubdirectory("armadillo-ownership-").FullName;

    /// <summary>The developer's databases with their dumps.</summary>
    private readonly Dictionary<string, string> _kept = [];

    private PostgresSpec Spec => new()
    {
        ExistingServer = _foreign.ConnectionString,
        Migrations = [SqlMigration.FromSql($"{CreateOwner}; CREATE TABLE orders (id int); GRANT ALL ON orders TO shop_owner")],
    };

    public Task InitializeAsync() => _foreign.InitializeAsync();

    public async Task DisposeAsync()
    {
        try
        {
            foreach (var (database, dump) in _kept)
            {
                Assert.Equal(dump, await _foreign.DumpAsync(database));
            }
        }
        finally
        {
            await _foreign.DisposeAsync();
            Directory.Delete(_hostDirectory, recursive: true);
        }
    }

    [Fact]
    public async Task Overlapping_and_killed_runs_remove_all_their_databases_and_none_with_a_similar_name_or_owner()
    {
        var random = new Random(Environment.GetEnvironmentVariable("TEST_SEED") is { } seed ? int.Parse(seed, null) : 1);
        var running = new List<PostgresFixture>();
        string[] steps = ["start", "start", "start", "kill", "kill", "reset", "reset", "end", "end"];
        random.Shuffle(steps);
        foreach (var step in steps.Prepend("start"))
        {
            if (step == "kill")
            {
                await KillHostAsync();
            }
            else if (step == "start" || running.Count == 0)
            {
                var spec = random.Next(2) == 0 ? Spec : Spec with { Database = "shop", User = "clerk" };
                running.Add(new PostgresFixture { InitialSpec = spec });
                await running[^1].StartAsync();
            }
            else if (step == "reset")
            {
                var fixture = running[random.Next(running.Count)];
                await QueryAsync(fixture.ConnectionString, "ALTER TABLE orders ADD note text");
                await fixture.ResetAsync();
            }
            else
            {
                await running[0].DisposeAsync();
                running.RemoveAt(0);
            }

            await ImitateAsync(random);
        }

        foreach (var fixture in running)
        {
            Assert.Equal(0L, await QueryAsync(fixture.ConnectionString, "SELECT count(*) FROM orders"));
            await fixture.DisposeAsync();
        }

        await RunOnceAsync(Spec);

        Assert.Equal(_kept.Keys.Order(), (await ListAsync("SELECT datname FROM pg_database WHERE datname ~ 'armadillo|shop'")).Order());
    }

    [Fact]
    public async Task A_role_of_a_migration_that_the_developer_begins_to_use_becomes_theirs()
    {
        await using (var first = new PostgresFixture { InitialSpec = Spec })
        {
            await first.StartAsync();
            await CreateAsync("shop_dev", "OWNER shop_owner");
        }

        var notes = await RunOnceAsync(Spec);
        await _foreign.RunAsync("DROP DATABASE shop_dev");
        _kept.Clear();
        await RunOnceAsync(Spec);

        Assert.Contains("the role 'shop_owner' of an earlier test run is in use by others", notes, StringComparison.Ordinal);
        Assert.Equal(["shop_owner"], await ListAsync("SELECT rolname FROM pg_roles WHERE rolname ~ 'shop|armadillo'"));
    }

    [Fact]
    public async Task The_marks_of_earlier_versions_lead_to_no_deletion()
    {
        const string Run = "armadillo_0123456789ab";
        foreach (var role in new[] { Run, "shop_owner" })
        {
            await _foreign.RunAsync($"CREATE ROLE {role}; COMMENT ON ROLE {role} IS 'Armadillo.Testing run {Run}'");
            await CreateAsync($"{role}_1", $"OWNER {role}");
        }

        var before = await _foreign.DumpAsync();
        await using (var fixture = new PostgresFixture { InitialSpec = Spec })
        {
            await fixture.StartAsync();

            Assert.Equal(0L, await QueryAsync(fixture.ConnectionString, "SET ROLE shop_owner; SELECT count(*) FROM orders"));
            Assert.Contains($"left alone, with their databases: {Run}, shop_owner", GetNotes(fixture), StringComparison.Ordinal);
        }

        Assert.Equal(before, await _foreign.DumpAsync());
    }

    [Fact]
    public async Task A_database_of_a_killed_run_stays_when_the_developer_has_taken_it_over()
    {
        await KillHostAsync("shop", "clerk");
        await _foreign.RunAsync("INSERT INTO t VALUES (42)", "shop");
        await KeepAsync("shop");
        var notes = await RunOnceAsync(Spec);

        await KillHostAsync("blog", "author");
        await _foreign.RunAsync("DROP DATABASE blog");
        await CreateAsync("blog", "OWNER author");

        await KillHostAsync("wiki", "editor");
        await _foreign.RunAsync("ALTER DATABASE wiki RENAME TO wiki_kept");
        await KeepAsync("wiki_kept");
        await RunOnceAsync(Spec);

        Assert.Contains("the database 'shop' of a killed test run was left alone", notes, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_migration_that_fails_on_a_role_of_a_killed_run_names_the_database_that_keeps_the_role()
    {
        var script = SqlMigration.FromSql("CREATE ROLE app; CREATE TABLE orders (id int); GRANT ALL ON orders TO app");
        var spec = Spec with { Database = "shop", Migrations = [script] };
        await using var killed = new PostgresFixture { InitialSpec = spec };
        await killed.StartAsync();
        await QueryAsync(killed.ConnectionString, "INSERT INTO orders VALUES (1)");
        await _foreign.RunAsync("SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE application_name ~ '^Armadillo.* run'");

        var failure = await Assert.ThrowsAnyAsync<Exception>(() => RunOnceAsync(spec));
        await _foreign.RunAsync("DROP DATABASE shop WITH (FORCE)");

        Assert.Matches("(?s)role \"app\" already exists.*the database 'shop' of a killed test run was left alone", failure.Message);
        Assert.DoesNotContain("left alone", await RunOnceAsync(spec), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_reset_removes_a_database_that_the_test_has_created_and_reports_one_that_only_has_its_owner()
    {
        var spec = Spec with { Database = "shop", User = "clerk" };
        await using var tests = new TestSeries<PostgresFixture>(() => new PostgresFixture { InitialSpec = spec });

        var output = await tests.RunAsync(async () =>
        {
            var maintenance = $"{tests.Fixture.ConnectionString};Database=postgres";
            await QueryAsync(maintenance, "CREATE DATABASE \"Tenant 1\"");
            await QueryAsync(maintenance, "DROP DATABASE shop WITH (FORCE)");
            await QueryAsync(maintenance, "CREATE DATABASE shop");
            await _foreign.RunAsync("CREATE DATABASE shop_dev");
            await _foreign.RunAsync("ALTER DATABASE shop_dev OWNER TO clerk");
            await KeepAsync("shop_dev");
        });

        Assert.Contains("database shop_dev is neither reset nor removed", output, StringComparison.Ordinal);
        Assert.Empty(await ListAsync("SELECT datname FROM pg_database WHERE datname = 'Tenant 1'"));
        Assert.Equal(0L, await QueryAsync(tests.Fixture.ConnectionString, "SELECT count(*) FROM orders"));
    }

    [Fact]
    public async Task A_database_that_another_process_creates_as_the_unique_user_is_removed()
    {
        await using (var fixture = new PostgresFixture { InitialSpec = Spec })
        {
            await fixture.StartAsync();
            await fixture.CaptureBaselineAsync();
            await CreateWithPsqlAsync(fixture, "tenant_1");
            await fixture.ResetAsync();

            Assert.Empty(await ListAsync("SELECT datname FROM pg_database WHERE datname ~ 'tenant'"));
            await CreateWithPsqlAsync(fixture, "tenant_2");
        }

        Assert.Empty(await ListAsync("SELECT datname FROM pg_database WHERE datname ~ 'tenant|armadillo'"));
        Assert.Empty(await ListAsync("SELECT rolname FROM pg_roles WHERE rolname ~ 'armadillo'"));
    }

    private async Task CreateWithPsqlAsync(PostgresFixture fixture, string database)
    {
        var (exitCode, output) = await CommandRunner.RunAsync(
            _foreign.Server.Installation!.GetPath("psql"),
            [
                "-X", "-v", "ON_ERROR_STOP=1", "-d", fixture.Server.Instance.Access["url"], "-c", $"CREATE DATABASE {database}",
                "-c", $@"\connect {database}", "-c", "CREATE EXTENSION citext; CREATE TABLE notes (id serial PRIMARY KEY, text citext)",
            ],
            default);
        Assert.True(exitCode == 0, output);
    }

    private static string GetNotes(PostgresFixture fixture) =>
        string.Join('\n', fixture.Topology.Events.Events.OfType<Note>().Select(note => note.Text));

    /// <returns>The notes of its start.</returns>
    private static async Task<string> RunOnceAsync(PostgresSpec spec)
    {
        await using var fixture = new PostgresFixture { InitialSpec = spec };
        await fixture.StartAsync();
        return GetNotes(fixture);
    }

    /// <summary>Creates a database whose name and owner look like those of a run, and a role with a copy of a run's mark.</summary>
    private async Task ImitateAsync(Random random)
    {
        // In the order of their creation, because the names of runs are random.
        var templates = await ListAsync("""
            SELECT datname FROM pg_database JOIN pg_roles owner ON owner.oid = datdba
            WHERE datname LIKE 'armadillo%template' ORDER BY owner.oid
            """);
        var run = templates.Count > 0 ? templates[random.Next(templates.Count)].Replace("_template", "") : "armadillo_0123456789ab";
        var imitator = $"{run}_user{_kept.Count}";
        await _foreign.RunAsync($"CREATE ROLE {imitator}; ALTER ROLE {imitator} SET armadillo.run = '{run} 16384 {run}'");
        var owners = await ListAsync(
            $"SELECT rolname FROM pg_roles WHERE rolname IN ('{run}', '{imitator}', 'clerk', 'shop_owner') ORDER BY oid");
        string[] names = [$"{run}_{900 + _kept.Count}", $"{run}_baseline_{_kept.Count}", $"shop_{_kept.Count}"];
        var template = templates.Count > 0 && random.Next(2) == 0 ? $"{run}_template" : "template0";
        await CreateAsync(names[random.Next(names.Length)], $"OWNER {owners[random.Next(owners.Count)]} TEMPLATE {template}", imitator);
    }

    private async Task CreateAsync(string database, string options, string grantee = "CURRENT_USER")
    {
        await _foreign.RunAsync($"CREATE DATABASE {database} {options}");
        await _foreign.RunAsync($"CREATE TABLE notes AS SELECT 'a week of work' AS text; GRANT ALL ON notes TO {grantee}", database);
        await KeepAsync(database);
    }

    private async Task KeepAsync(string database) => _kept[database] = await _foreign.DumpAsync(database);

    /// <summary>Starts a test host, kills it, and waits until the server has noticed.</summary>
    private async Task KillHostAsync(params string[] databaseAndUser)
    {
        const string Sessions = "SELECT pid FROM pg_stat_activity WHERE application_name LIKE 'Armadillo.Testing run %'";
        var others = await ListAsync(Sessions);
        var start = new ProcessStartInfo(Path.Combine(AppContext.BaseDirectory, "postgres-host"), [_hostDirectory, .. databaseAndUser])
        {
            RedirectStandardOutput = true,
            Environment = { ["EXISTING_SERVER"] = _foreign.ConnectionString },
        };
        using var host = Process.Start(start)!;
        try
        {
            Assert.Equal("ready", await host.StandardOutput.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(2)));
        }
        finally
        {
            host.Kill();
            await host.WaitForExitAsync();
        }

        // The server finishes a CREATE DATABASE before it notices that its client has gone.
        var busy = $"{Sessions} OR state = 'active' AND query ~ '^CREATE DATABASE'";
        await _foreign.WaitUntilAsync($"SELECT ARRAY({busy}) <@ ARRAY[{string.Join(", ", others)}]::integer[]");
    }

    private async Task<List<string>> ListAsync(string query) =>
        [.. (string[])(await _foreign.RunAsync($"SELECT ARRAY(SELECT value::text FROM ({query}) found (value))"))!];
}
