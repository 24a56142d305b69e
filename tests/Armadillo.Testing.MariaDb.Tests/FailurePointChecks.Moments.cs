using System.Net.Sockets;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.RequestFailures;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Tests;

/// <summary>Errors that come within a result, during a wait, or before the greeting.</summary>
public abstract partial class FailurePointChecks
{
    private const string NotedAccounts = "SELECT id, (SELECT text FROM notes WHERE notes.id = accounts.id) FROM accounts ORDER BY id";

    [Theory]
    [InlineData(NotedAccounts, false)]
    [InlineData(NotedAccounts, true)]
    [InlineData($"{Order}; {NotedAccounts}; -- end", false)]
    [InlineData($"{Order}; SELECT 5; {NotedAccounts}; {Order} -- end", false)]
    public async Task An_error_after_a_row_is_like_the_real_one(string sql, bool isPrepared)
    {
        await database.ExecuteAsync("INSERT INTO notes (id) VALUES (2), (2)");
        var real = await ReadRowsAsync(sql, isPrepared);
        await database.ExecuteAsync("DELETE FROM notes");

        var error = MariaDbErrors.Error(1242, "Subquery returns more than 1 row", "21000");
        await database.FailurePoints.SetAsync(Requests.Reading("accounts"), error.AfterRows(1));

        Assert.Equal(real, await ReadRowsAsync(sql, isPrepared));
        Assert.Contains("1; 1242 21000", real, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_deadlock_after_the_last_row_rolls_back()
    {
        await database.FailurePoints.SetAsync(Requests.Any, MariaDbErrors.Deadlock.AfterRows(9).Once());

        Assert.Equal("1 2; 1213 40001; 0 orders", await ReadRowsAsync($"{Order}; SELECT id FROM accounts FOR UPDATE", isPrepared: false));
    }

    [Fact]
    public async Task The_lock_timeout_of_its_session_ends_a_slow_statement_like_a_real_wait()
    {
        const string Batch = $"{Order}; SET SESSION innodb_lock_wait_timeout = 1; {Withdraw}";
        await using var holder = await OpenAsync(database.ConnectionString);
        await RunAsync(holder, $"BEGIN; {Withdraw}");
        var real = await ReadRowsAsync(Batch, isPrepared: false);
        await RunAsync(holder, "ROLLBACK; SET innodb_lock_wait_timeout = 1");

        await database.FailurePoints.SetAsync(Requests.Writing("accounts"), Fail.SlowStatement());

        var single = Assert.ThrowsAsync<MySqlException>(() => RunAsync(holder, $"{Withdraw}; SELECT ROW_COUNT()"));
        Assert.Equal(real, await ReadRowsAsync(Batch, isPrepared: false));
        Assert.Equal("; 1205 HY000; 1 orders", real);
        Assert.Equal(1205, (await single).Number);
    }

    [Fact]
    public async Task A_refusal_in_place_of_the_greeting_has_the_bytes_of_the_real_one()
    {
        await using var administrator = await OpenAsync($"{database.ConnectionString};AllowUserVariables=true");
        var address = new MySqlConnectionStringBuilder(database.ConnectionString);
        var open = new List<TcpClient>();
        await RunAsync(administrator, "SET @before = @@max_connections; SET GLOBAL max_connections = 10");
        byte[] real = [];
        while (real is not [_, _, _, _, 0xFF, ..] && open.Count < 20)
        {
            real = await ReadGreetingAsync();
        }

        await RunAsync(administrator, "SET GLOBAL max_connections = @before");

        await fixture.Server.Instance.FailurePoints.SetAsync(Requests.Login, MariaDbErrors.TooManyConnectionsAtGreeting.Times(2));

        Assert.Equal(real, await ReadGreetingAsync());
        open.ForEach(client => client.Dispose());
        Assert.Equal(1040, (await Assert.ThrowsAsync<MySqlException>(() => OpenAsync(ClerkConnectionString))).Number);
        await using var next = await OpenAsync(ClerkConnectionString);

        async Task<byte[]> ReadGreetingAsync()
        {
            open.Add(new TcpClient(address.Server, (int)address.Port));
            var header = new byte[4];
            await open[^1].GetStream().ReadExactlyAsync(header);
            var payload = new byte[header[0]];
            await open[^1].GetStream().ReadExactlyAsync(payload);
            return [.. header, .. payload];
        }
    }

    /// <returns>The rows before the error, the error, and what is left of the transaction.</returns>
    private async Task<string> ReadRowsAsync(string sql, bool isPrepared)
    {
        await using var connection = await OpenAsync(database.ConnectionString);
        await using var command = new MySqlCommand(sql, connection);
        await RunAsync(connection, "BEGIN");
        await (isPrepared ? command.PrepareAsync() : Task.CompletedTask);
        var rows = new List<object>();
        var error = await Assert.ThrowsAsync<MySqlException>(async () =>
        {
            await using var reader = await command.ExecuteReaderAsync();
            do
            {
                while (await reader.ReadAsync())
                {
                    rows.Add(reader[0]);
                }
            }
            while (await reader.NextResultAsync());
        });
        var orders = await RunAsync(connection, "SELECT count(*) FROM orders; ROLLBACK");
        return $"{string.Join(' ', rows)}; {error.Number} {error.SqlState}; {orders} orders";
    }
}
