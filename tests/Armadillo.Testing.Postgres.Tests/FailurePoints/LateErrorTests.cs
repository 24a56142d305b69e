using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.RequestFailures;
using Npgsql;
using static Armadillo.Testing.Postgres.Tests.FailurePoints.ObservedBank;

namespace Armadillo.Testing.Postgres.Tests.FailurePoints;

/// <summary>The query fails for real at the second account, while its balance is zero.</summary>
[Needs("pgbouncer")]
[ExclusiveAccess]
[Collection(nameof(ObservedBank))]
public sealed class LateErrorTests(TestDatabase database)
{
    private const string Query = "SELECT 700 / balance FROM accounts";

    private static readonly Fail _division = PostgresErrors.Error("22012", "division by zero");

    [Theory]
    [InlineData(Query, false)]
    [InlineData($"{Order}; SELECT 1; {Query}; {Payment}", false)]
    [InlineData($"BEGIN; {Order}; {Query} FOR UPDATE", true)]
    public async Task An_error_after_a_row_is_like_the_real_one(string sql, bool isPooled)
    {
        var seen = await CompareAsync(() => ReadAsync(sql, isPooled));

        Assert.Contains("7 ERROR 22012", seen, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData($"{Order}; {Query}; {Payment}")]
    [InlineData($"COPY ({Query}) TO STDOUT")]
    public async Task A_simple_query_gets_it_too(string sql) =>
        Assert.Contains("22012", await CompareAsync(() => RunPsqlAsync(database, [sql])), StringComparison.Ordinal);

    [Fact]
    public async Task A_named_error_can_come_after_a_row()
    {
        await database.ExecuteAsync("INSERT INTO orders VALUES (1), (2)");

        await database.FailurePoints.SetAsync(Requests.Reading("orders"), PostgresErrors.StatementTimeout.AfterRows(1));

        Assert.StartsWith("1 ERROR 57014", await ReadAsync("SELECT id FROM orders", isPooled: false), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_shorter_result_fails_at_its_end_and_a_statement_without_rows_passes()
    {
        await database.FailurePoints.SetAsync(Requests.Any, _division.AfterRows(5).Once());

        await database.ExecuteAsync(Order);

        Assert.StartsWith("1 ERROR 22012", await ReadAsync($"{Payment} RETURNING id", isPooled: false), StringComparison.Ordinal);
        Assert.Equal("1 orders, 0 payments, 2 accounts", await ReadRowsAsync(database));
        Assert.Throws<NotSupportedException>(() => PostgresErrors.WrongPassword.AfterRows(1));
    }

    private async Task<string> CompareAsync(Func<Task<string>> runAsync)
    {
        await database.ExecuteAsync("UPDATE accounts SET balance = 0 WHERE id = 2");
        var real = await runAsync();
        await database.ExecuteAsync("UPDATE accounts SET balance = 1 WHERE id = 2");

        await database.FailurePoints.SetAsync(Requests.Containing("700"), _division.AfterRows(1));

        Assert.Equal(real, await runAsync());
        Assert.Equal("0 orders, 0 payments, 2 accounts", await ReadRowsAsync(database));
        return real;
    }

    private async Task<string> ReadAsync(string sql, bool isPooled)
    {
        await using var connection = await OpenAsync(isPooled ? database.PooledConnectionString : database.ConnectionString);
        var rows = new List<object>();
        var outcome = await ObserveAsync(async () =>
        {
            await using var command = new NpgsqlCommand(sql, connection);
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
        var next = await ObserveAsync(() => RunAsync(connection, "SELECT 1"));
        await RunAsync(connection, "COMMIT");
        return $"{string.Join(' ', rows)} {outcome} {next}";
    }
}
