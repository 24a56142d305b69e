using Armadillo.Testing.RequestFailures;
using Npgsql;
using static Armadillo.Testing.Postgres.Tests.FailurePoints.ObservedBank;

namespace Armadillo.Testing.Postgres.Tests.FailurePoints;

/// <summary>Errors whose details only the server knows.</summary>
[Needs("pgbouncer")]
public sealed class ServerDecisionTests(TestDatabase database) : IClassFixture<ObservedBank>
{
    private const string Routines = """
        CREATE FUNCTION total() RETURNS bigint STABLE LANGUAGE sql AS 'SELECT count(*) FROM orders';
        CREATE FUNCTION place() RETURNS void LANGUAGE sql AS 'INSERT INTO orders VALUES (1)'
        """;

    [Theory]
    [InlineData("SELECT pg_try_advisory_xact_lock(1)", "SELECT total()", "SELECT nextval('sprung')", "SELECT place()")]
    [InlineData("SELECT FROM accounts FOR UPDATE", "BEGIN; /* a */ DO 'BEGIN END'; COMMIT", $"SELECT total(); SELECT 1; {Order}")]
    [InlineData("BEGIN", "SELECT total()", "SAVEPOINT s", "SELECT place()", "SELECT 1", "ROLLBACK TO s", "SELECT total()", "COMMIT")]
    [InlineData("BEGIN; SELECT total(); COMMIT", "BEGIN; SELECT total() / 0", "COMMIT", "BEGIN; SELECT total(); SELECT place()", "COMMIT")]
    public async Task A_read_only_point_refuses_what_a_read_only_session_does(params string[] requests)
    {
        await database.ExecuteAsync(Routines);
        var real = await RunInBothProtocolsAsync(["SET default_transaction_read_only = on", .. requests]);

        await database.FailurePoints.SetAsync(Requests.Any, PostgresErrors.ReadOnly);

        Assert.Equal(real, await RunInBothProtocolsAsync(["SET default_transaction_read_only = off", .. requests]));
    }

    [Theory]
    [InlineData("BEGIN")]
    [InlineData("SELECT 1")]
    public async Task A_call_that_is_allowed_returns_its_result_and_leaves_the_session_and_the_count_as_they_were(string first)
    {
        await database.ExecuteAsync(Routines);
        await using var connection = await OpenAsync(database.PooledConnectionString);
        await using var total = new NpgsqlCommand("SELECT total() + 7", connection);
        await database.FailurePoints.SetAsync(Requests.Containing("()"), PostgresErrors.ReadOnly.Once());

        await RunAsync(connection, first);
        Assert.Equal(7L, await total.ExecuteScalarAsync());
        await RunAsync(connection, Order);

        await Assert.ThrowsAsync<PostgresException>(() => RunAsync(connection, "SELECT place()"));
    }

    [Theory]
    [InlineData("\"Old's\".accounts", "accounts_pkey", "(3), (3)")]
    [InlineData("Accounts", "accounts_pkey", "(3), (3)")]
    [InlineData("public.accounts", "one_code", "(3, 0, 1)")]
    public async Task A_violation_names_the_schema_and_the_table_like_the_real_one(string table, string constraint, string rows)
    {
        await database.ExecuteAsync("""CREATE SCHEMA "Old's"; CREATE TABLE "Old's".accounts (id int PRIMARY KEY)""");
        var real = await InsertAsync(rows);

        var requests = constraint == "one_code" ? Requests.Commit : Requests.Writing("accounts");
        await database.FailurePoints.SetAsync(requests, PostgresErrors.UniqueViolation(constraint));

        Assert.Equal(real, await InsertAsync("(4)"));
        Assert.Equal(real, await InsertAsync("(4)"));

        async Task<string> InsertAsync(string values)
        {
            var sql = $"""BEGIN; SET CONSTRAINTS ALL DEFERRED; SET search_path = "Old's"; INSERT INTO {table} VALUES {values}; COMMIT""";
            var error = await Assert.ThrowsAsync<PostgresException>(() => database.ExecuteAsync(sql));
            return $"{error.SchemaName} {error.TableName} {error.ConstraintName} {await RunPsqlAsync(database, [sql])}";
        }
    }

    [Fact]
    public async Task A_procedure_cannot_leave_the_read_only_mode_with_a_commit()
    {
        await database.FailurePoints.SetAsync(Requests.Any, PostgresErrors.ReadOnly);

        await Assert.ThrowsAsync<PostgresException>(() => database.ExecuteAsync($"DO 'BEGIN COMMIT; {Order}; END'"));
    }

    private async Task<List<string?>> RunInBothProtocolsAsync(string[] requests)
    {
        await using var connection = await OpenAsync(database.ConnectionString);
        var seen = new List<string?>();
        foreach (var sql in requests)
        {
            seen.Add((await Record.ExceptionAsync(() => RunAsync(connection, sql)))?.Message);
        }

        return [.. seen, await RunPsqlAsync(database, requests), await ReadRowsAsync(database)];
    }
}
