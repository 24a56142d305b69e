using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.RequestFailures;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Tests;

/// <summary>Slow statements, refused logins, and what a read-only server allows.</summary>
public abstract partial class FailurePointChecks
{
    [Fact]
    public async Task A_timeout_ends_a_slow_statement_like_one_that_waits_for_a_lock()
    {
        await using var holder = await OpenAsync(database.ConnectionString);
        await RunAsync(holder, $"BEGIN; {Withdraw}");
        var real = await TimeOutAsync(() => RunAsync(holder, "ROLLBACK"));

        var point = await database.FailurePoints.SetAsync(Requests.Any, Fail.SlowStatement().AfterSkipping(1));

        Assert.Equal(real, await TimeOutAsync(() => point.DisposeAsync().AsTask()));
        Assert.Equal("CommandTimeoutExpired QueryInterrupted Open 1 200", real);

        async Task<string> TimeOutAsync(Func<Task> endAsync)
        {
            await using var connection = await OpenAsync($"{database.ConnectionString};Cancellation Timeout=60");
            await RunAsync(connection, $"BEGIN; {Order}");
            await using var command = new MySqlCommand(Withdraw, connection) { CommandTimeout = 1 };
            var error = await Assert.ThrowsAsync<MySqlException>(command.ExecuteNonQueryAsync);
            await endAsync();
            var rows = await RunAsync(connection, "SELECT concat((SELECT count(*) FROM orders), ' ', sum(balance)) FROM accounts");
            await RunAsync(connection, "ROLLBACK");
            return $"{error.ErrorCode} {(error.InnerException as MySqlException)?.ErrorCode} {connection.State} {rows}";
        }
    }

    [Fact]
    public async Task A_wrong_password_is_like_the_real_one()
    {
        var real = await Assert.ThrowsAsync<MySqlException>(() => OpenAsync($"{ClerkConnectionString};Password=wrong"));

        await database.FailurePoints.SetAsync(Requests.Login, MariaDbErrors.WrongPassword.Once());

        var injected = await Assert.ThrowsAsync<MySqlException>(() => OpenAsync(ClerkConnectionString));
        Assert.Equal((real.Number, real.SqlState, real.Message), (injected.Number, injected.SqlState, injected.Message));
        await using var next = await OpenAsync(ClerkConnectionString);
    }

    [Fact]
    public async Task Too_many_connections_refuse_a_new_one_like_the_real_limit()
    {
        await using var administrator = await OpenAsync($"{database.ConnectionString};AllowUserVariables=true");
        var open = new List<MySqlConnection>();
        await RunAsync(administrator, "SET @before = @@max_connections; SET GLOBAL max_connections = 10");
        var real = await Assert.ThrowsAsync<MySqlException>(async () =>
        {
            while (open.Count <= 10)
            {
                open.Add(await OpenAsync(ClerkConnectionString));
            }
        });
        await RunAsync(administrator, "SET GLOBAL max_connections = @before");
        open.ForEach(connection => connection.Dispose());

        await database.FailurePoints.SetAsync(Requests.Login, MariaDbErrors.TooManyConnections);

        var injected = await Assert.ThrowsAsync<MySqlException>(() => OpenAsync(ClerkConnectionString));
        Assert.Equal((real.Number, real.IsTransient, real.Message), (injected.Number, injected.IsTransient, injected.Message));
        await RunAsync(administrator, Order);
    }

    [Fact]
    public async Task A_read_only_point_refuses_what_a_read_only_server_does()
    {
        string[] requests =
        [
            "BEGIN; SELECT id FROM accounts; COMMIT", "SELECT GET_LOCK(database(), 0)", "SELECT RELEASE_LOCK(database())",
            "BEGIN", "SAVEPOINT s", Order, "ROLLBACK TO s", "SELECT id FROM accounts LOCK IN SHARE MODE", "COMMIT",
            "SELECT id FROM accounts FOR UPDATE", "CALL total()", "SELECT sha1('a')", "CALL place()",
        ];
        await using var administrator = await OpenAsync(database.ConnectionString);
        await using var clerk = await OpenAsync(ClerkConnectionString);
        await RunAsync(administrator, $"CREATE PROCEDURE place() SQL SECURITY INVOKER BEGIN START TRANSACTION; {Order}; COMMIT; END");
        await RunAsync(administrator, "CREATE PROCEDURE total() SELECT sum(balance) FROM accounts");
        await RunAsync(administrator, "SET GLOBAL read_only = 1");
        var real = await RunAllAsync();
        await RunAsync(administrator, "SET GLOBAL read_only = 0");

        await using (await database.FailurePoints.SetAsync(Requests.Any, MariaDbErrors.ReadOnly))
        {
            Assert.Equal(real, await RunAllAsync());
        }

        await RunAsync(clerk, Order);
        Assert.Equal("1", await RunAsync(clerk, "SELECT count(*) FROM orders"));

        async Task<List<string>> RunAllAsync()
        {
            var seen = new List<string>();
            foreach (var sql in requests)
            {
                string? result = null;
                var error = await Record.ExceptionAsync(async () => result = await RunAsync(clerk, sql));
                seen.Add($"{sql}: {error?.Message ?? result}");
            }

            return seen;
        }
    }

    [Fact]
    public async Task An_upload_skips_duplicates_and_so_gets_no_error_for_one()
    {
        await using var connection = await OpenAsync($"{database.ConnectionString};AllowLoadLocalInfile=true");
        await RunAsync(connection, "SET GLOBAL local_infile = 1");
        await database.FailurePoints.SetAsync(Requests.Writing("accounts"), MariaDbErrors.DuplicateKey("PRIMARY").AllowNoEffect());
        using var rows = new MemoryStream([.. "1\t0\n3\t0\n"u8]);

        Assert.Equal(1, await new MySqlBulkLoader(connection) { TableName = "accounts", SourceStream = rows }.LoadAsync());
    }

    [Fact]
    public async Task A_long_parameter_does_not_hide_the_rest_of_its_batch()
    {
        await using var connection = await OpenAsync(database.ConnectionString);
        await using var command = new MySqlCommand($"INSERT INTO notes (id) VALUES (length(@text)); {Order}", connection);
        command.Parameters.AddWithValue("@text", string.Concat(Enumerable.Repeat("';\\x", 500_000)));
        await database.FailurePoints.SetAsync(Requests.Writing($"{database.Name}.orders"), MariaDbErrors.LockWaitTimeout);

        await Assert.ThrowsAsync<MySqlException>(command.ExecuteNonQueryAsync);

        Assert.Equal("2000000", await RunAsync(connection, "SELECT id FROM notes"));
    }

    [Theory]
    [InlineData("BEGIN")]
    [InlineData("SET autocommit = 0")]
    public async Task A_commit_is_selected_by_what_its_transaction_wrote(string begin)
    {
        await using var connection = await OpenAsync(ClerkConnectionString);
        await database.FailurePoints.SetAsync(Requests.Commit.And(Requests.Writing("orders")), MariaDbErrors.Deadlock);

        await RunAsync(connection, $"{Order}; BEGIN; {Withdraw}; COMMIT");
        await RunAsync(connection, begin);
        await RunAsync(connection, Order);

        await Assert.ThrowsAsync<MySqlException>(() => RunAsync(connection, "COMMIT"));
        Assert.Equal("1", await RunAsync(connection, "SELECT count(*) FROM orders"));
    }

    [Fact]
    public async Task A_ping_can_be_selected()
    {
        await using var connection = await OpenAsync(ClerkConnectionString);
        await database.FailurePoints.SetAsync(Requests.Ping, Fail.Disconnect);

        await RunAsync(connection, Order);
        Assert.False(await connection.PingAsync());
    }
}
