using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Records;
using Armadillo.Testing.Tests.Baselines;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests.Baselines;

/// <summary>The connection of the reset stays open during tests, whose user is no superuser.</summary>
[Collection(nameof(NoteServer))]
public sealed class KeptConnectionTests : IAsyncLifetime
{
    private const string Count = "SELECT count(*) FROM notes";
    private const string Insert = "INSERT INTO notes VALUES ('text')";
    private const string Backend = "SELECT pg_backend_pid()";
    private const string KeptBackends = $"SELECT pid FROM pg_stat_activity WHERE usename = '{ResetRole.Name}' AND datname = 'test_1'";

    private readonly TestSeries<NoteServer> _tests;

    public KeptConnectionTests(SharedSeries<NoteServer> series)
    {
        ResourceOwner.ForSetUp().Enter();
        _tests = series.Tests;
    }

    private PostgresServer Server => _tests.Fixture.Server;

    /// <summary>However slow the machine is, the connection is still there when a test begins.</summary>
    public Task InitializeAsync() => _tests.RunAsync(async () =>
    {
        Server.KeptConnections.IdleTimeout = TimeSpan.FromHours(1);
        await RunAsTesterAsync(Insert);
    });

    public Task DisposeAsync() => Task.CompletedTask;

    [Fact]
    public async Task Resets_in_a_row_use_the_same_backend()
    {
        var backend = await UseAsync(Backend);

        for (var test = 0; test < 2; test++)
        {
            var output = await _tests.RunAsync(() => RunAsTesterAsync(Insert));

            Assert.DoesNotContain("slow reset", output, StringComparison.Ordinal);
            Assert.Equal(0L, await RunAsTesterAsync(Count));
            Assert.Equal(backend, await RunAsTesterAsync(KeptBackends));
        }
    }

    [Theory]
    [InlineData("DROP DATABASE test_1")]
    [InlineData("CREATE DATABASE copy TEMPLATE test_1")]
    [InlineData("ALTER DATABASE test_1 RENAME TO renamed")]
    public async Task The_server_ends_it_in_time_for_a_statement_that_needs_the_database_to_itself(string statement)
    {
        await _tests.RunAsync(async () =>
        {
            Server.KeptConnections.IdleTimeout = new KeptConnections(Server.SuperuserClient, _ => true).IdleTimeout;
            await UseAsync(Backend);
            await RunAsTesterAsync(statement, "postgres");
        });

        await AssertThatResetsWorkAsync();
    }

    [Fact]
    public async Task A_test_can_drop_its_database_with_force()
    {
        await _tests.RunAsync(async () =>
        {
            Assert.NotNull(await RunAsTesterAsync(KeptBackends));
            await RunAsTesterAsync("DROP DATABASE test_1 WITH (FORCE)", "postgres");
        });

        await AssertThatResetsWorkAsync();
    }

    [Fact]
    public async Task A_test_can_terminate_it_and_the_next_use_reconnects()
    {
        await _tests.RunAsync(async () =>
        {
            var backend = await UseAsync(Backend);
            await RunAsTesterAsync(Insert);
            await RunAsTesterAsync("SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE datname = 'test_1'", "postgres");
            Assert.NotEqual(backend, await UseAsync(Backend));
        });

        await AssertThatResetsWorkAsync();
    }

    [Fact]
    public async Task Its_timeout_causes_neither_a_slow_reset_nor_a_line_in_the_log()
    {
        var output = await _tests.RunAsync(async () =>
        {
            Server.KeptConnections.IdleTimeout = TimeSpan.FromMilliseconds(1);
            await UseAsync(Backend);
            await RunAsTesterAsync(Insert);
            using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
            while (await RunAsTesterAsync(KeptBackends) is not null)
            {
                await Task.Delay(10, limit.Token);
            }
        });

        Assert.DoesNotContain("slow reset", output, StringComparison.Ordinal);
        Assert.Equal("panic", await UseAsync("SHOW log_min_messages"));
        Assert.Equal("0", await UseAsync("SHOW idle_session_timeout"));
        await AssertThatResetsWorkAsync();
    }

    [Fact]
    public async Task A_restart_of_the_server_does_not_wait_for_it()
    {
        await _tests.RunAsync(async () =>
        {
            await RunAsTesterAsync(Insert);
            Assert.True((await Server.Instance.StopAsync()).IsClean);
            await Server.Instance.StartAsync();
        });

        await AssertThatResetsWorkAsync();
    }

    [Fact]
    public async Task It_is_no_client_and_no_activity()
    {
        var sample = new Armadillo.Testing.Idle.ActivitySample();
        Assert.NotNull(await RunAsTesterAsync(KeptBackends));
        await Server.SuperuserClient.ExecuteAsync(
            ["SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE usename = 'tester'"], CancellationToken.None);

        var databases = await new Postgres.Idle.SessionWatch(Server).ReadAsync(sample, CancellationToken.None);

        Assert.Empty(databases);
        Assert.False(sample.HasClients);
    }

    [Fact]
    public async Task A_second_user_at_the_same_time_gets_another_connection()
    {
        await using var first = await Server.KeptConnections.BorrowAsync("test_1", CancellationToken.None);

        Assert.NotEqual(first.Connection.ProcessID, await UseAsync(Backend));
    }

    [Fact]
    public async Task It_is_closed_after_an_exception()
    {
        var backend = await UseAsync(Backend);

        await Assert.ThrowsAsync<PostgresException>(() => UseAsync("BEGIN; SELECT 1 / 0"));

        Assert.NotEqual(backend, await UseAsync(Backend));
    }

    [Fact]
    public async Task A_use_leaves_no_transaction_and_no_state_to_the_next()
    {
        await UseAsync($"SET lock_timeout = 1; CREATE TEMPORARY TABLE scratch (); COMMIT; BEGIN; {Insert}; LOCK notes");

        Assert.Equal(0L, await RunAsTesterAsync(Count));
        Assert.Equal(0L, await UseAsync(Count));
        Assert.Equal("10s", await UseAsync("SHOW lock_timeout"));
        Assert.Equal("replica", await UseAsync("SHOW session_replication_role"));
        Assert.Equal(true, await UseAsync("SELECT to_regclass('scratch') IS NULL AND current_setting('is_superuser')::boolean"));
    }

    [Fact]
    public Task It_follows_the_settings_of_the_database() => _tests.RunAsync(async () =>
    {
        await RunAsTesterAsync("ALTER DATABASE test_1 SET timezone = 'Asia/Tokyo'");

        Assert.Equal("Asia/Tokyo", await UseAsync("SHOW timezone"));
    });

    [Fact]
    public Task Its_prepared_queries_follow_the_schema() => _tests.RunAsync(async () =>
    {
        var reader = new Postgres.Records.PostgresRecords(Server);
        var (before, after) = (new RecordSet(wanted: null), new RecordSet(wanted: null));
        await RunAsTesterAsync(Insert);
        await reader.ReadAsync(before, CancellationToken.None);

        await RunAsTesterAsync("ALTER TABLE notes ADD id integer PRIMARY KEY DEFAULT 4711");
        await reader.ReadAsync(after, CancellationToken.None);

        var notes = after.GetTable("notes", "test_1.public.notes");
        Assert.Equal(["id"], notes.KeyFields);
        Assert.Contains("4711", Assert.Single(notes.Records), StringComparison.Ordinal);
    });

    [Fact]
    public async Task The_user_of_the_tests_cannot_take_on_its_role()
    {
        var failure = await Assert.ThrowsAsync<PostgresException>(() => RunAsTesterAsync($"SET ROLE {ResetRole.Name}"));

        Assert.Equal(PostgresErrorCodes.InsufficientPrivilege, failure.SqlState);
    }

    [Fact]
    public async Task None_is_kept_for_a_database_that_the_library_copies_and_drops()
    {
        await _tests.RunAsync(async () =>
        {
            var instance = await Server.Instances.CreateAsync("blog");
            Assert.NotEqual(await UseAsync(Backend, instance.Name), await UseAsync(Backend, instance.Name));
        });
    }

    [Fact]
    public Task The_superuser_stands_in_when_the_role_cannot_log_in() => _tests.RunAsync(async () =>
    {
        await Server.KeptConnections.CloseAsync("test_1");
        await Server.SuperuserClient.ExecuteAsync([$"ALTER ROLE {ResetRole.Name} NOLOGIN"], CancellationToken.None);

        Assert.NotEqual(await UseAsync(Backend), await UseAsync(Backend));
    });

    [Theory]
    [InlineData("CREATE ROLE app LOGIN", "DROP ROLE app")]
    [InlineData("ALTER DATABASE test_1 CONNECTION LIMIT 10", "ALTER DATABASE test_1 CONNECTION LIMIT -1")]
    public Task None_is_kept_while_the_server_has_an_obstacle(string statement, string undo) => _tests.RunAsync(async () =>
    {
        Assert.False(await IsKeptAfterAsync(statement));
        Assert.True(await IsKeptAfterAsync(undo));

        async Task<bool> IsKeptAfterAsync(string sql)
        {
            await Server.KeptConnections.DisableAsync();
            await Server.SuperuserClient.ExecuteAsync([sql], CancellationToken.None);
            await Server.KeptConnections.EnableAsync(CancellationToken.None);
            return Equals(await UseAsync(Backend), await UseAsync(Backend));
        }
    });

    private async Task AssertThatResetsWorkAsync()
    {
        Assert.Equal(0L, await RunAsTesterAsync(Count));
        var output = await _tests.RunAsync(() => RunAsTesterAsync(Insert));
        Assert.DoesNotContain("slow reset", output, StringComparison.Ordinal);
        Assert.Equal(0L, await RunAsTesterAsync(Count));
    }

    private async Task<object?> UseAsync(string sql, string database = "test_1")
    {
        await using var lent = await Server.KeptConnections.BorrowAsync(database, CancellationToken.None);
        await using var command = new NpgsqlCommand(sql, lent.Connection);
        var result = await command.ExecuteScalarAsync();
        lent.Complete();
        return result;
    }

    private async Task<object?> RunAsTesterAsync(string sql, string database = "test_1")
    {
        await using var connection = new NpgsqlConnection($"{Server.ConnectionString};Database={database};Pooling=false");
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand(sql, connection);
        return await command.ExecuteScalarAsync();
    }
}
