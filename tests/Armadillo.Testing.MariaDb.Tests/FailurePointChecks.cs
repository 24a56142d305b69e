using System.Data.Common;
using System.Globalization;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.RequestFailures;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Tests;

[ObserveConnections]
public class ObservedMariaDb() : MariaDbFixture(SqlMigration.FromSql(Schema))
{
    private const string Schema = """
        CREATE TABLE orders (id int);
        CREATE TABLE notes (id int, text blob);
        CREATE TABLE accounts (id int PRIMARY KEY, balance int);
        INSERT INTO accounts VALUES (1, 100), (2, 100);
        CREATE USER clerk IDENTIFIED BY 'clerk';
        GRANT SELECT, INSERT, UPDATE, DELETE, EXECUTE ON *.* TO clerk;
        """;

    protected override MariaDbSpec Configure(MariaDbSpec spec) => spec with { Superuser = true, LoadTimeZones = false };
}

public sealed class ObservedMySql : ObservedMariaDb
{
    protected override MariaDbSpec Configure(MariaDbSpec spec) => base.Configure(spec) with { Executable = Prerequisites.MySqlServer };
}

[Slow]
[ExclusiveAccess]
public sealed class MariaDbFailurePointTests(ObservedMariaDb fixture, TestMariaDb database)
    : FailurePointChecks(fixture, database), IClassFixture<ObservedMariaDb>;

[Needs("mysql")]
[MatrixOnly(nameof(MariaDbFailurePointTests))]
[Slow]
[ExclusiveAccess]
public sealed class MySqlFailurePointTests(ObservedMySql fixture, TestMariaDb database)
    : FailurePointChecks(fixture, database), IClassFixture<ObservedMySql>;

/// <summary>Provokes each error for real, and then injects it.</summary>
public abstract partial class FailurePointChecks(ObservedMariaDb fixture, TestMariaDb database)
{
    private const string Order = "INSERT INTO orders VALUES (1)";
    private const string Withdraw = "UPDATE accounts SET balance = 0 WHERE id = 1";

    private delegate Task Provocation(DbConnection own, DbConnection other);

    /// <summary>A user without the privilege to write to a read-only server.</summary>
    private string ClerkConnectionString =>
        new MySqlConnectionStringBuilder(database.ConnectionString) { UserID = "clerk", Password = "clerk", Pooling = false }.ToString();

    [Fact]
    public async Task A_deadlock_rolls_back_the_transaction_like_the_real_one()
    {
        var waiting = Task.CompletedTask;
        await CompareAsync(MariaDbErrors.Deadlock, Withdraw, orderCount: 0, async (own, other) =>
        {
            // The server rolls back the transaction that has changed fewer rows, whichever closes the cycle.
            await RunAsync(own, "SELECT id FROM accounts WHERE id = 2 FOR UPDATE");
            await RunAsync(other, $"BEGIN; INSERT INTO notes (id) VALUES {string.Join(',', Enumerable.Repeat("(1)", 50))}; {Withdraw}");
            waiting = RunAsync(other, "SELECT id FROM accounts WHERE id = 2 FOR UPDATE");
        },
        () => waiting);
    }

    [Fact]
    public Task A_lock_wait_timeout_undoes_one_statement_like_the_real_one() =>
        CompareAsync(MariaDbErrors.LockWaitTimeout, Withdraw, orderCount: 1, async (own, other) =>
        {
            await RunAsync(other, $"BEGIN; {Withdraw}");
            await RunAsync(own, "SET innodb_lock_wait_timeout = 1");
        });

    [Theory]
    [InlineData("INSERT INTO accounts VALUES (3, 0)", 1)]
    [InlineData($"{Order}; /* ; */ SELECT ';ü' FROM orders; INSERT INTO accounts VALUES (3, 0); {Order}", 2)]
    public Task A_duplicate_key_ends_a_batch_like_the_real_one(string sql, int orderCount) => CompareAsync(
        MariaDbErrors.DuplicateKey(fixture is ObservedMySql ? "accounts.PRIMARY" : "PRIMARY", "3"),
        sql,
        orderCount,
        (_, other) => RunAsync(other, "INSERT INTO accounts VALUES (3, 0)"));

    [Theory]
    [InlineData(Withdraw)]
    [InlineData("COMMIT")]
    public async Task A_read_only_server_refuses_a_write_and_rolls_back_at_a_commit_like_the_real_one(string sql)
    {
        await using var administrator = await OpenAsync(database.ConnectionString);
        await CompareAsync(
            MariaDbErrors.ReadOnly,
            sql,
            orderCount: sql == "COMMIT" ? 0 : 1,
            (_, _) => RunAsync(administrator, "SET GLOBAL read_only = 1"),
            () => RunAsync(administrator, "SET GLOBAL read_only = 0"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_prepared_statement_fails_once_and_works_afterwards_with_both_drivers(bool usesOraclesDriver)
    {
        await using DbConnection connection = usesOraclesDriver
            ? new MySql.Data.MySqlClient.MySqlConnection(database.ConnectionString)
            : new MySqlConnection(database.ConnectionString);
        await connection.OpenAsync();
        await using var command = connection.CreateCommand();
        command.CommandText = "INSERT INTO orders VALUES (@id)";
        var parameter = command.CreateParameter();
        (parameter.ParameterName, parameter.Value) = ("@id", 7);
        command.Parameters.Add(parameter);
        await command.PrepareAsync();
        await database.FailurePoints.SetAsync(Requests.Writing("orders"), MariaDbErrors.Deadlock.Once());

        var error = await Assert.ThrowsAnyAsync<DbException>(command.ExecuteNonQueryAsync);
        await command.ExecuteNonQueryAsync();

        Assert.Equal(1213, (error as MySqlException)?.Number ?? ((MySql.Data.MySqlClient.MySqlException)error).Number);
        Assert.Equal("7", await RunAsync(connection, "SELECT group_concat(id) FROM orders"));
    }

    [Fact]
    public async Task The_queries_of_a_driver_that_connects_do_not_use_up_a_point()
    {
        await database.FailurePoints.SetAsync(Requests.Any, MariaDbErrors.Deadlock.Once());
        await using var connection = new MySql.Data.MySqlClient.MySqlConnection(database.ConnectionString);
        await connection.OpenAsync();

        await Assert.ThrowsAnyAsync<DbException>(() => RunAsync(connection, Order));
    }

    [Fact]
    public async Task Errors_pass_over_the_statements_that_cannot_get_them()
    {
        await using var connection = await OpenAsync(database.ConnectionString);
        await database.FailurePoints.SetAsync(Requests.Commit, MariaDbErrors.Deadlock.Once());
        await database.FailurePoints.SetAsync(Requests.Writing("orders"), MariaDbErrors.DuplicateKey("PRIMARY").Once());

        await RunAsync(connection, "DELETE o FROM orders o; /* new */ INSERT IGNORE INTO orders VALUES (1); REPLACE orders VALUES (2)");
        await RunAsync(connection, "COMMIT");

        await RunAsync(connection, "BEGIN");
        Assert.Equal(1062, (await Assert.ThrowsAsync<MySqlException>(() => RunAsync(connection, Order))).Number);
        Assert.Equal(1213, (await Assert.ThrowsAsync<MySqlException>(() => RunAsync(connection, "COMMIT"))).Number);
    }

    [Fact]
    public async Task A_point_follows_the_current_database_of_a_connection()
    {
        await using var other = await fixture.CreateDatabaseAsync();
        await using var connection = await OpenAsync(other.ConnectionString);
        await database.FailurePoints.SetAsync(Requests.Writing("orders"), MariaDbErrors.Error(1114, "The table 'orders' is full"));

        await RunAsync(connection, Order);
        await connection.ChangeDatabaseAsync(database.Name);
        Assert.Equal(1114, (await Assert.ThrowsAsync<MySqlException>(() => RunAsync(connection, Order))).Number);
        await RunAsync(connection, $"USE `{other.Name}`");
        await RunAsync(connection, Order);
    }

    [Fact]
    public async Task Binary_values_before_the_failing_statement_stay_as_they_are()
    {
        await using var connection = await OpenAsync(database.ConnectionString);
        await using var command = new MySqlCommand($"INSERT INTO notes VALUES (1, @bytes); {Order}", connection);
        command.Parameters.AddWithValue("@bytes", new byte[] { 0xFF, 0x27, 0x3B, 0x00, 0xC3, 0x5C });
        await database.FailurePoints.SetAsync(Requests.Writing("orders"), MariaDbErrors.LockWaitTimeout);

        await Assert.ThrowsAsync<MySqlException>(command.ExecuteNonQueryAsync);

        Assert.Equal("FF273B00C35C", await RunAsync(connection, "SELECT hex(text) FROM notes"));
    }

    [Fact]
    public async Task The_statements_in_a_definition_are_not_replaced()
    {
        await using var connection = await OpenAsync(database.ConnectionString);
        var point = await database.FailurePoints.SetAsync(Requests.Writing("orders"), MariaDbErrors.Deadlock.Once());

        await RunAsync(connection, $"CREATE PROCEDURE place() BEGIN DO 1; {Order}; END");
        await RunAsync(connection, "CALL place()");

        Assert.Equal(0, await point.CountHitsAsync());
        await Assert.ThrowsAsync<MySqlException>(() => RunAsync(connection, Order));
    }

    private static async Task<MySqlConnection> OpenAsync(string connectionString)
    {
        var connection = new MySqlConnection(connectionString);
        await connection.OpenAsync();
        return connection;
    }

    private static async Task<string?> RunAsync(DbConnection connection, string sql)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        return Convert.ToString(await command.ExecuteScalarAsync(), CultureInfo.InvariantCulture);
    }

    private async Task CompareAsync(Fail error, string sql, int orderCount, Provocation provokeAsync, Func<Task>? endAsync = null)
    {
        var requests = sql == "COMMIT" ? Requests.Commit : Requests.Writing("accounts");

        var real = await RunTransactionAsync(sql, provokeAsync, endAsync);
        var injected = await RunTransactionAsync(sql, (_, _) => database.FailurePoints.SetAsync(requests, error.Once()), endAsync: null);

        Assert.Equal(real, injected);
        Assert.Equal(orderCount.ToString(CultureInfo.InvariantCulture), injected[^1]);
    }

    /// <returns>The error, whether the transaction has gone on, and the number of its orders that were left after the error.</returns>
    private async Task<List<string?>> RunTransactionAsync(string sql, Provocation prepareAsync, Func<Task>? endAsync)
    {
        await using var own = await OpenAsync(ClerkConnectionString);
        await using var other = await OpenAsync(database.ConnectionString);
        await RunAsync(own, $"BEGIN; {Order}");
        await prepareAsync(own, other);

        var error = await Assert.ThrowsAsync<MySqlException>(async () =>
        {
            await using var command = new MySqlCommand(sql, own);
            await command.ExecuteNonQueryAsync();
        });

        await (endAsync?.Invoke() ?? Task.CompletedTask);
        var orderCount = await RunAsync(own, "SELECT count(*) FROM orders");
        await RunAsync(own, "INSERT INTO notes (id) VALUES (7); ROLLBACK");
        await RunAsync(other, "ROLLBACK");
        var lastingCount = await RunAsync(other, "SELECT count(*) FROM notes");
        await RunAsync(other, "DELETE FROM notes; DELETE FROM accounts WHERE id = 3");
        return [$"{error.ErrorCode} {error.SqlState} {error.IsTransient}", error.Message, $"{own.State}", lastingCount, orderCount];
    }
}
