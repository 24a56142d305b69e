using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.RequestFailures;
using Npgsql;
using static Armadillo.Testing.Postgres.Tests.FailurePoints.ObservedBank;

namespace Armadillo.Testing.Postgres.Tests.FailurePoints;

/// <summary>However a statement is sent, an injected error leaves what that of a trigger leaves.</summary>
[Needs("pgbouncer")]
[ExclusiveAccess]
[Collection(nameof(ObservedBank))]
public sealed class StatementShapeTests(TestDatabase database)
{
    private readonly List<string?> _seen = [];

    [Theory]
    [InlineData("statement", Payment)]
    [InlineData("statement", $"{Order}; {Payment}; {Order}")]
    [InlineData("statement", Order, Payment)]
    [InlineData("statement", "BEGIN", Order, Payment, "SELECT 1", "COMMIT")]
    [InlineData("statement", "BEGIN", Order, "SAVEPOINT s", Payment, "ROLLBACK TO s", "COMMIT")]
    [InlineData("statement", $"SELECT repeat('x', 100000) FROM generate_series(1, 20); {Payment}")]
    [InlineData("statement", $"SELECT 1 / 0; {Payment}", Payment)]
    [InlineData("statement", "BEGIN", "SELECT 1 / 0", Payment, "ROLLBACK", Payment)]
    [InlineData("commit", "BEGIN", Payment, "COMMIT", Order)]
    [InlineData("commit", $"BEGIN; {Order}; {Payment}; COMMIT; {Order}")]
    [InlineData("commit", "COMMIT", "BEGIN", "SELECT 1 / 0", "COMMIT", $"BEGIN; {Payment}", "COMMIT AND CHAIN", Order)]
    public async Task Statements_and_batches_fail_alike_in_both_protocols(string moment, params string[] requests)
    {
        await CompareAsync(moment, async connection =>
        {
            foreach (var sql in requests)
            {
                _seen.Add(await ObserveAsync(() => RunAsync(connection, sql)));
            }
        });
        await CompareAsync(moment, async _ => _seen.Add(await RunPsqlAsync(database, requests)));
    }

    [Fact]
    public Task A_prepared_statement_fails_once_and_works_afterwards() => CompareAsync("statement", async connection =>
    {
        await using var command = new NpgsqlCommand("INSERT INTO payments VALUES ($1)", connection);
        command.Parameters.AddWithValue(1);
        await command.PrepareAsync();
        _seen.Add(await ObserveAsync(command.ExecuteNonQueryAsync));
        _seen.Add(await ObserveAsync(command.ExecuteNonQueryAsync));
    });

    [Fact]
    public Task A_batch_with_error_barriers_goes_on() => CompareAsync("statement", async connection =>
    {
        await using var batch = new NpgsqlBatch(connection) { EnableErrorBarriers = true };
        foreach (var sql in (string[])[Order, Payment, Order])
        {
            batch.BatchCommands.Add(new NpgsqlBatchCommand(sql));
        }

        _seen.Add(await ObserveAsync(() => batch.ExecuteNonQueryAsync()));
    });

    [Fact]
    public async Task Modes_count_the_statements_of_a_batch_and_a_text_finds_a_parameter()
    {
        await using var connection = await OpenAsync($"{database.ConnectionString};Include Failed Batched Command=true");
        await using var batch = new NpgsqlBatch(connection);
        foreach (var id in (int[])[41, 42, 43, 42, 42])
        {
            batch.BatchCommands.Add(new NpgsqlBatchCommand("INSERT INTO orders VALUES ($1)") { Parameters = { new() { Value = id } } });
        }

        await database.FailurePoints.SetAsync(Requests.Containing("42"), PostgresErrors.Deadlock.AfterSkipping(1));

        var error = await Assert.ThrowsAsync<PostgresException>(() => batch.ExecuteNonQueryAsync());
        Assert.Same(batch.BatchCommands[3], error.BatchCommand);
    }

    [Fact]
    public async Task An_import_fails_before_its_data_or_loses_its_response_after_it()
    {
        await database.FailurePoints.SetAsync(Requests.Writing("orders"), PostgresErrors.DiskFull.Once());
        await database.FailurePoints.SetAsync(Requests.Writing("orders"), Fail.LoseResponse.Once());

        Assert.Equal("53100", (await Assert.ThrowsAsync<PostgresException>(ImportAsync)).SqlState);
        await Assert.ThrowsAsync<NpgsqlException>(ImportAsync);
        Assert.Equal("1 orders, 0 payments, 2 accounts", await ReadRowsAsync(database));

        async Task ImportAsync()
        {
            await using var connection = await OpenAsync(database.ConnectionString);
            await using var import = await connection.BeginBinaryImportAsync("COPY orders FROM STDIN (FORMAT BINARY)");
            await import.WriteRowAsync(CancellationToken.None, 1);
            await import.CompleteAsync();
        }
    }

    private async Task CompareAsync(string moment, Func<NpgsqlConnection, Task> scenarioAsync)
    {
        await database.ExecuteAsync($"INSERT INTO traps VALUES ('{moment}')");
        var real = await RunScenarioAsync(scenarioAsync);
        var requests = moment == "commit" ? Requests.Commit : Requests.Writing("payments");
        await using var point = await database.FailurePoints.SetAsync(requests, PostgresErrors.SerializationFailure.Once());

        Assert.Equal(real, await RunScenarioAsync(scenarioAsync));
        Assert.Contains(real, outcome => outcome!.Contains("40001", StringComparison.Ordinal));
    }

    private async Task<List<string?>> RunScenarioAsync(Func<NpgsqlConnection, Task> scenarioAsync)
    {
        _seen.Clear();
        await using (var connection = await OpenAsync(database.ConnectionString))
        {
            await scenarioAsync(connection);
            _seen.Add(await ObserveAsync(() => RunAsync(connection, "SELECT 1")));
        }

        _seen.Add(await ReadRowsAsync(database));
        await database.ExecuteAsync("TRUNCATE orders, payments, traps; ALTER SEQUENCE sprung RESTART");
        return [.. _seen];
    }
}
