using System.Globalization;
using Armadillo.Testing.Sweeps.Tests.Readers;
using Armadillo.Testing.Sweeps.Tests.Verdicts;
using Armadillo.Testing.Tests.Protocols;
using MySqlConnector;

namespace Armadillo.Testing.Sweeps.Tests;

[Collection(nameof(Maria))]
public sealed class MariaDbTests(Maria maria)
{
    [Fact]
    public Task The_reader_finds_the_effects_in_any_slicing() => new LedgerChecks(maria).ReadAsync();

    [Fact]
    public Task A_race_sweep_finds_a_lost_update_and_sees_the_lock_that_prevents_it() => new LedgerChecks(maria).RaceAsync();

    [Fact]
    public Task A_prepared_statement_has_the_same_values_as_one_with_literals() => new LedgerChecks(maria).ReadParametersAsync();

    [Fact]
    public async Task A_lost_update_with_prepared_statements_has_its_kind()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(() => maria.SweepRacesAsync(DepositAsync, new RaceOptions { FreeRuns = 0 }));

        Assert.StartsWith("Lost update of accounts.balance", failure.Message, StringComparison.Ordinal);

        async Task DepositAsync(CancellationToken token)
        {
            await using var connection = new MySqlConnection(maria["db"].Access["connectionString"]);
            await connection.OpenAsync(token);
            var balance = await LedgerChecks.RunPreparedAsync(connection, "SELECT balance FROM accounts WHERE id = ?", 1);
            await LedgerChecks.RunPreparedAsync(connection, "UPDATE accounts SET balance = ? WHERE id = ?", (int)balance! + 10, 1);
        }
    }

    [Fact]
    public async Task DDL_is_an_effect_without_rows_also_in_a_procedure()
    {
        await using var setUp = new MySqlConnection(maria["db"].Access["connectionString"]);
        await setUp.OpenAsync();
        await RunAsync(setUp, "CREATE PROCEDURE archive() BEGIN IF true THEN CREATE TABLE old (id int); END IF; END");
        await RunAsync(setUp, "CREATE PROCEDURE pay() BEGIN CREATE TEMPORARY TABLE t (id int); DELETE FROM accounts; DROP TABLE t; END");
        var schema = await RowlessEffectTests.ReadSchemaAsync(maria);
        using var transcript = new Transcript(maria["db"]);
        await using var connection = new MySqlConnection(transcript.ConnectionString);
        await connection.OpenAsync();

        await RunAsync(connection, "CALL pay()");
        await RunAsync(connection, "CALL archive");
        await Assert.ThrowsAsync<MySqlException>(() => RunAsync(connection, "DROP TABLE missing"));
        await RunAsync(connection, "BEGIN");
        await RunAsync(connection, "RENAME TABLE old TO older");
        await RunAsync(connection, "ROLLBACK");

        Assert.Equal(["CREATE TABLE from archive()", "RENAME TABLE"], transcript.ListRowlessEffects(schema));

        static async Task RunAsync(MySqlConnection connection, string sql)
        {
            await using var command = new MySqlCommand(sql, connection);
            await command.ExecuteNonQueryAsync();
        }
    }
}

[Slow]
public sealed class MySqlTests
{
    [Fact]
    [Needs("mysql")]
    [MatrixOnly(nameof(MariaDbTests))]
    public async Task The_reader_and_the_race_sweep_work_as_on_MariaDB()
    {
        await using var mySql = new MySql();
        await mySql.StartAsync();

        await new LedgerChecks(mySql).ReadAsync();
        await new LedgerChecks(mySql).ReadParametersAsync();
        await new LedgerChecks(mySql).RaceAsync();
    }
}

internal sealed class LedgerChecks(SystemFixture system)
{
    public async Task ReadAsync()
    {
        using var transcript = new Transcript(system["db"]);
        await using var connection = await OpenAsync(transcript.ConnectionString);
        await RunAsync(connection, "SELECT repeat('x', 100000) FROM accounts");
        await RunAsync(connection, "UPDATE accounts SET balance = 1 WHERE id = 9");
        await RunAsync(connection, "INSERT INTO accounts VALUES (3, 0); SELECT 1");
        await Assert.ThrowsAsync<MySqlException>(() => RunAsync(connection, "INSERT INTO accounts VALUES (3, 0)"));
        foreach (var sql in new[] { "DELETE FROM accounts WHERE id = @id", "SELECT * FROM accounts WHERE id < @id" })
        {
            await using var prepared = new MySqlCommand(sql, connection);
            prepared.Parameters.AddWithValue("@id", 3);
            await prepared.PrepareAsync();
            await prepared.ExecuteNonQueryAsync();
        }

        await RunAsync(connection, "BEGIN", "UPDATE accounts SET balance = 5", "COMMIT", "BEGIN", "DELETE FROM accounts", "ROLLBACK");
        await RunAsync(connection, "SET autocommit = 0", "UPDATE accounts SET balance = 6", "COMMIT", "DELETE FROM accounts");
        await connection.ResetConnectionAsync();
        await RunAsync(connection, "UPDATE accounts SET balance = 7");

        Assert.Equal(
            [
                "SELECT accounts: 2 rows",
                "UPDATE accounts: 0 rows",
                "! INSERT accounts: 1 row",
                "INSERT accounts: error 1062",
                "! DELETE accounts: 1 row",
                "SELECT accounts: 2 rows",
                "UPDATE accounts: 2 rows",
                "! COMMIT (UPDATE accounts): ok",
                "DELETE accounts: 2 rows",
                "ROLLBACK: ok",
                "UPDATE accounts: 2 rows",
                "! COMMIT (UPDATE accounts): ok",
                "DELETE accounts: 2 rows",
                "! UPDATE accounts: 2 rows",
            ],
            transcript.Read().SkipWhile(line => !line.StartsWith("SELECT accounts", StringComparison.Ordinal)));
    }

    public async Task ReadParametersAsync()
    {
        object?[] values = [-7, (byte)200, ulong.MaxValue, 1.50m, 0.25, true, null, "it's \\ é", (short)-3];
        var sql = $"SELECT id FROM accounts WHERE id IN ({string.Join(", ", values.Select(_ => "?"))})";
        using var transcript = new Transcript(system["db"]);
        await using var connection = await OpenAsync(transcript.ConnectionString);
        await using var command = CreateCommand(connection, sql, values);

        await command.ExecuteScalarAsync();
        await command.PrepareAsync();
        await command.ExecuteScalarAsync();

        var queries = transcript.ListRequests().FindAll(request => request.Name == "SELECT accounts");
        const string Expected = "id=-7 id=200 id=18446744073709551615 id=1.5 id=0.25 id=1 id=NULL id=it's \\ é id=-3";
        Assert.Equal([Expected, Expected], queries.Select(query => StatementText.OfValues(query.Statements)));
    }

    public static async Task<object?> RunPreparedAsync(MySqlConnection connection, string sql, params object?[] values)
    {
        await using var command = CreateCommand(connection, sql, values);
        await command.PrepareAsync();
        return await command.ExecuteScalarAsync();
    }

    public async Task RaceAsync()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(() => system.SweepRacesAsync(_ => DepositAsync("")));
        var result = await system.SweepRacesAsync(
            _ => DepositAsync("FOR UPDATE"),
            _ => DepositAsync("FOR UPDATE"),
            async _ =>
            {
                await using var connection = await OpenAsync(system["db"].Access["connectionString"]);
                Assert.Equal(120, await RunAsync(connection, "SELECT balance FROM accounts WHERE id = 1"));
            },
            new RaceOptions { FreeRuns = 1 });

        Assert.Contains("UPDATE accounts SET balance = 110", failure.Message, StringComparison.Ordinal);
        Assert.Contains("but found  written to accounts (id=1, balance=110)", failure.Message, StringComparison.Ordinal);
        Assert.True(result.IsComplete, result.ToString());
        Assert.InRange(result.Orders.Count, 4, 20);
    }

    private static MySqlCommand CreateCommand(MySqlConnection connection, string sql, object?[] values)
    {
        var command = new MySqlCommand(sql, connection);
        command.Parameters.AddRange(Array.ConvertAll(values, value => new MySqlParameter { Value = value }));
        return command;
    }

    private static async Task<MySqlConnection> OpenAsync(string connectionString)
    {
        var connection = new MySqlConnection($"{connectionString};Pooling=false");
        await connection.OpenAsync();
        return connection;
    }

    private static async Task<object?> RunAsync(MySqlConnection connection, params string[] statements)
    {
        object? result = null;
        foreach (var sql in statements)
        {
            await using var command = new MySqlCommand(sql, connection);
            result = await command.ExecuteScalarAsync();
        }

        return result;
    }

    private async Task DepositAsync(string locking)
    {
        await using var connection = await OpenAsync(system["db"].Access["connectionString"]);
        var balance = (int)(await RunAsync(connection, "BEGIN", $"SELECT balance FROM accounts WHERE id = 1 {locking}"))!;
        var update = string.Create(CultureInfo.InvariantCulture, $"UPDATE accounts SET balance = {balance + 10} WHERE id = 1");
        await RunAsync(connection, update, "COMMIT");
    }
}
