using System.Data;
using Armadillo.Testing.Recordings;
using Armadillo.Testing.RequestFailures;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Tests;

[Slow]
[ExclusiveAccess]
public sealed class RecordingTests(TestMariaDb database) : IClassFixture<ObservedMariaDb>, IAsyncLifetime, IDisposable
{
    private readonly MySqlConnection _connection = new($"{database.ConnectionString};Pooling=false");

    public Task InitializeAsync() => _connection.OpenAsync();

    public Task DisposeAsync() => _connection.CloseAsync();

    public void Dispose() => _connection.Dispose();

    [Fact]
    public async Task A_recording_agrees_with_the_general_log()
    {
        await using var prepared = new MySqlCommand("SELECT balance FROM accounts WHERE id = ?", _connection);
        prepared.Parameters.Add(new MySqlParameter { Value = 2 });
        await prepared.PrepareAsync();
        await RunAsync("SET GLOBAL log_output = 'TABLE', GLOBAL general_log = ON");

        var sent = await database.RecordRequestsAsync(async () =>
        {
            await prepared.ExecuteScalarAsync();
            await RunAsync("BEGIN; UPDATE accounts SET balance = 0; SELECT * FROM orders; COMMIT");
            await using var batch = new MySqlBatch(_connection);
            batch.BatchCommands.Add(new MySqlBatchCommand($"INSERT INTO `{database.Name}`.orders VALUES (1), (2), (3)"));
            batch.BatchCommands.Add(new MySqlBatchCommand("DELETE FROM orders WHERE id IN (1, 2)"));
            await batch.ExecuteNonQueryAsync();
            await Assert.ThrowsAsync<MySqlException>(() => RunAsync("INSERT INTO accounts VALUES (1, 1)"));
        });

        await RunAsync("SET GLOBAL general_log = OFF, GLOBAL log_output = DEFAULT");
        var log = await RunAsync("""
            SELECT GROUP_CONCAT(argument ORDER BY event_time SEPARATOR ';') FROM mysql.general_log
            WHERE thread_id = CONNECTION_ID() AND command_type IN ('Query', 'Execute') AND argument NOT LIKE 'SET %'
            """);
        Assert.Equal(
            $"{log}".Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries),
            sent.Select(entry => entry.Statement.Source!.Replace("?", sent[0].Statement.Values[0].Text, StringComparison.Ordinal)));
        Assert.Equal(
            """
            mariadb: SELECT balance FROM accounts WHERE id = ? [1 row]
            mariadb (transaction 1, batch 1): BEGIN
            mariadb (transaction 1, batch 1): UPDATE accounts SET balance = ? [2 rows]
            mariadb (transaction 1, batch 1): SELECT * FROM orders [0 rows]
            mariadb (transaction 1, batch 1): COMMIT
            mariadb (batch 2): INSERT INTO orders VALUES (?) [3 rows]
            mariadb (batch 2): DELETE FROM orders WHERE id IN (?) [2 rows]
            mariadb: INSERT INTO accounts VALUES (?, ?) [error 1062]
            """,
            string.Join('\n', sent));
        Assert.Equal([1, 2, 2, 2, 2, 3, 3, 4], sent.Select(entry => entry.RoundTrip));
        sent.AssertNothingLeftOpen();
    }

    [Fact]
    public async Task The_driver_that_the_kit_brings_shows_a_leaked_connection()
    {
        await using var leaked = new MySqlConnection(database.ConnectionString);

        var sent = await database.RecordRequestsAsync(leaked.OpenAsync);

        Assert.Matches("not returned 1 of", Assert.Throws<RequestAssertionException>(sent.AssertNothingLeftOpen).Message);
    }

    [Fact]
    public async Task Without_autocommit_a_statement_begins_a_transaction()
    {
        await RunAsync("SET autocommit = 0");

        var sent = await database.RecordRequestsAsync(async () =>
        {
            await RunAsync("DELETE FROM accounts");
            await RunAsync("ROLLBACK");
            await RunAsync("DELETE FROM accounts");
        });

        Assert.Equal([1, 1, 2], sent.Select(entry => entry.Transaction));
        Assert.Throws<RequestAssertionException>(sent.AssertNothingLeftOpen);
    }

    [Fact]
    public async Task Chained_implicit_and_distributed_transactions_are_told_apart_and_write_nothing()
    {
        var sent = await database.RecordRequestsAsync(async () =>
        {
            foreach (var sql in "BEGIN,COMMIT AND CHAIN,SELECT 1,BEGIN,COMMIT,XA START 'a',XA END 'a',XA ROLLBACK 'a'".Split(','))
            {
                await RunAsync(sql);
            }
        });

        Assert.Equal([1, 1, 2, 3, 3, 4, 4, 4], sent.Select(entry => entry.Transaction));
        sent.AssertAtMost(0, Requests.Writing());
    }

    [Fact]
    public async Task The_lookup_of_a_procedure_by_the_driver_is_left_out()
    {
        await RunAsync("CREATE PROCEDURE settle() DELETE FROM orders");
        await using var call = new MySqlCommand("settle", _connection) { CommandType = CommandType.StoredProcedure };

        Assert.Equal("settle", Assert.Single(await database.RecordRequestsAsync(call.ExecuteNonQueryAsync)).Statement.Routine);
    }

    [Fact]
    public async Task A_long_text_makes_the_recording_fail_only_if_it_hides_a_statement()
    {
        var query = $"SELECT LENGTH('{new string('x', 70_000)}')";

        var alone = await database.RecordRequestsAsync(() => RunAsync(query));
        var followed = await database.RecordRequestsAsync(() => RunAsync($"{query}; DELETE FROM accounts"));

        Assert.Single(alone);
        Assert.Contains("64 KiB", Assert.Throws<InvalidOperationException>(() => followed.Count).Message, StringComparison.Ordinal);
    }

    private async Task<object?> RunAsync(string sql)
    {
        await using var command = new MySqlCommand(sql, _connection);
        return await command.ExecuteScalarAsync();
    }
}
