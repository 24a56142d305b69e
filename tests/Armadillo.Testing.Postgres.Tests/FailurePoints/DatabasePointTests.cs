using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.RequestFailures;
using Armadillo.Testing.Tests.Baselines;
using Npgsql;
using static Armadillo.Testing.Postgres.Tests.FailurePoints.ObservedBank;

namespace Armadillo.Testing.Postgres.Tests.FailurePoints;

/// <summary>The points of tests that share their server.</summary>
[Needs("pgbouncer")]
public sealed class DatabasePointTests(ObservedBank bank, TestDatabase database) : IClassFixture<ObservedBank>
{
    [Fact]
    public async Task A_point_of_a_database_leaves_the_others_alone()
    {
        await using var other = await bank.CreateDatabaseAsync();
        await database.FailurePoints.SetAsync(Requests.Writing("ORD*"), PostgresErrors.Deadlock);

        await other.ExecuteAsync(Order);
        await database.ExecuteAsync("SELECT FROM orders");

        await Assert.ThrowsAsync<PostgresException>(() => database.ExecuteAsync(Order));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_driver_that_loads_its_types_does_not_use_up_a_point(bool selectsReads)
    {
        await database.FailurePoints.SetAsync(selectsReads ? Requests.Reading() : Requests.Any, PostgresErrors.Deadlock.Once());
        await using var source = NpgsqlDataSource.Create(database.ConnectionString);
        await using var connection = await source.OpenConnectionAsync();

        await Assert.ThrowsAsync<PostgresException>(() => RunAsync(connection, "SELECT 1"));
    }

    [Fact]
    public async Task A_unique_violation_passes_over_the_writes_that_cannot_cause_one()
    {
        await database.FailurePoints.SetAsync(Requests.Writing("orders"), PostgresErrors.UniqueViolation("one").Once());

        await database.ExecuteAsync($"DELETE FROM orders; {Order} ON CONFLICT DO NOTHING");

        await Assert.ThrowsAsync<PostgresException>(() => database.ExecuteAsync(Order));
    }

    [Theory]
    [InlineData("public.orders", "orders", 1)]
    [InlineData("public.orders", "public.\"orders\"", 1)]
    [InlineData("public.orders", "archive.orders", 0)]
    [InlineData("\"archive\".*", "Archive.orders", 1)]
    [InlineData("archive.orders", "orders", 0)]
    public async Task A_table_may_have_a_schema(string selected, string written, int count)
    {
        await database.ExecuteAsync("CREATE SCHEMA archive; CREATE TABLE archive.orders (id int)");
        var point = await database.FailurePoints.SetAsync(Requests.Writing(selected), PostgresErrors.Deadlock.AllowNoEffect());

        await ObserveAsync(() => database.ExecuteAsync($"INSERT INTO {written} SELECT id FROM archive.orders"));

        Assert.Equal(count, await point.CountHitsAsync());
    }

    [Fact]
    public async Task A_test_that_shares_the_server_cannot_crash_it()
    {
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => database.FailurePoints.SetAsync(Requests.Any, Fail.Crash));

        Assert.Contains("[ExclusiveAccess]", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_status_of_an_HTTP_server_is_refused() =>
        await Assert.ThrowsAsync<NotSupportedException>(() => database.FailurePoints.SetAsync(Requests.Any, HttpErrors.Status(500)));

    [Theory]
    [InlineData(false, "0 orders, 0 payments, 2 accounts")]
    [InlineData(true, "1 orders, 0 payments, 2 accounts")]
    public async Task A_commit_takes_effect_only_if_the_connection_breaks_after_it(bool isAfterwards, string rows)
    {
        await database.FailurePoints.SetAsync(Requests.Commit, isAfterwards ? Fail.LoseResponse : Fail.Disconnect);
        await using var connection = await OpenAsync(database.ConnectionString);
        await RunAsync(connection, $"BEGIN; {Order}");

        await Assert.ThrowsAsync<NpgsqlException>(() => RunAsync(connection, "COMMIT"));

        Assert.Equal(rows, await ReadRowsAsync(database));
    }

    [Fact]
    public async Task A_paused_write_lets_another_one_overtake_it()
    {
        await using var point = await database.FailurePoints.SetAsync(Requests.Writing("accounts"), Fail.Pause.Once());
        var late = database.ExecuteAsync("UPDATE accounts SET balance = 1 WHERE id = 1");
        await point.WaitForHitAsync();

        await database.ExecuteAsync("UPDATE accounts SET balance = 2 WHERE id = 1");
        point.Release();
        await late;

        Assert.Equal(1, await database.ExecuteScalarAsync<int>("SELECT balance FROM accounts WHERE id = 1"));
    }
}

/// <summary>The points of tests that have their server to themselves.</summary>
[Needs("pgbouncer")]
[Slow]
[Collection(nameof(BankSeries))]
public sealed class ServerPointTests(ForeignServer foreign, SharedSeries<ObservedBank> series) : IClassFixture<ForeignServer>
{
    [Fact]
    public async Task A_crash_at_a_request_has_its_report_and_the_next_test_finds_the_server_running()
    {
        var tests = series.Tests;
        var bank = tests.Fixture;

        await tests.RunAsync(async () =>
        {
            await bank.Server.Instance.FailurePoints.SetAsync(Requests.Writing("payments"), Fail.Crash);
            await using var connection = await OpenAsync(bank.ConnectionString);
            await RunAsync(connection, Order);

            await Assert.ThrowsAsync<NpgsqlException>(() => RunAsync(connection, Payment));

            var report = Assert.Single(bank.Topology.CrashReports.ForCurrentTest);
            Assert.True(report.WasExpected);
            Assert.Contains("failure point 'writes of payments' at INSERT (writes payments)", report.Summary, StringComparison.Ordinal);
            Assert.Equal(InstanceState.Stopped, bank.Server.Instance.State);
        });
        await tests.RunAsync(async () =>
        {
            await using var connection = await OpenAsync(bank.ConnectionString);
            await RunAsync(connection, Payment);
        });
    }

    [Fact]
    public async Task A_missed_point_says_what_it_has_ignored_and_the_reset_does_not_hit_it()
    {
        var tests = series.Tests;
        var bank = tests.Fixture;

        var (_, problems) = await tests.TryRunAsync(
            async () =>
            {
                await using var connection = await OpenAsync(bank.ConnectionString);
                await RunAsync(connection, Order);
                await bank.Server.Instance.FailurePoints.SetAsync(Requests.Containing("orders"), PostgresErrors.ReadOnly);
                await RunAsync(
                    connection, "SELECT FROM orders; UPDATE accounts SET balance = 7654321 WHERE id IN (SELECT id FROM payments)");
                await RunAsync(connection, "UPDATE accounts SET balance = 7654321");
                await bank.Topology.WaitUntilIdleAsync();
            },
            [bank]);

        var message = Assert.IsType<FailurePointNotHitException>(Assert.Single(problems)).Message;
        Assert.Contains(
            "1 × SELECT (reads orders): PostgreSQL never responds to a read with 'read only'", message, StringComparison.Ordinal);
        Assert.Contains("1 × UPDATE (writes accounts; reads payments)", message, StringComparison.Ordinal);
        Assert.Contains("1 × UPDATE (writes accounts)", message, StringComparison.Ordinal);
        Assert.DoesNotContain("7654321", message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_miss_explains_schemas_and_routines_and_leaves_out_what_the_driver_asks()
    {
        var tests = series.Tests;

        var (_, problems) = await tests.TryRunAsync(
            async () =>
            {
                await tests.Fixture.Server.Instance.FailurePoints.SetAsync(Requests.Writing("shop.orders"), PostgresErrors.Deadlock);
                await using var source = NpgsqlDataSource.Create(tests.Fixture.ConnectionString);
                await using var connection = await source.OpenConnectionAsync();
                await RunAsync(connection, Order);
                await ObserveAsync(() => RunAsync(connection, "CALL place()"));
            },
            [tests.Fixture]);

        var message = Assert.Single(problems).Message;
        Assert.Contains("If the statements do not name that schema", message, StringComparison.Ordinal);
        Assert.Contains("a routine such as place. Select its call by its name", message, StringComparison.Ordinal);
        Assert.DoesNotContain("SELECT", message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_existing_server_gets_errors_and_no_crash()
    {
        await using var existing = new Existing(foreign.ConnectionString);
        await existing.StartAsync();
        await using var database = await existing.CreateDatabaseAsync();
        await database.FailurePoints.SetAsync(Requests.Writing("orders"), PostgresErrors.Deadlock.Once());

        Assert.Equal("40P01", (await Assert.ThrowsAsync<PostgresException>(() => database.ExecuteAsync(Order))).SqlState);
        Assert.Equal(1, await database.ExecuteAsync(Order));
        await Assert.ThrowsAsync<TestSkippedException>(() => database.FailurePoints.SetAsync(Requests.Any, Fail.Crash));
    }

    [ObserveConnections]
    private sealed class Existing(string address) : PostgresFixture(SqlMigration.FromSql("CREATE TABLE orders (id int)"))
    {
        protected override PostgresSpec Configure(PostgresSpec spec) => spec with { ExistingServer = address };
    }
}
