using System.Data.Common;
using MySqlConnector;
using Npgsql;

namespace Armadillo.Testing.Sweeps.Tests.Readers;

/// <summary>
/// Sends random requests. Whenever a second connection sees other data afterwards, the reader must have reported an effect.
/// </summary>
[Slow]
[Collection(nameof(Maria))]
public sealed class EffectOracleTests(Ledger postgres, Maria maria) : IClassFixture<Ledger>
{
    private const int RequestCount = 600;

    private static readonly string[] _common =
    [
        "INSERT INTO t VALUES (1)", "INSERT INTO t VALUES (2) RETURNING v", "UPDATE t SET v = v + 1",
        "DELETE FROM t WHERE v > 3 RETURNING v",
        "SELECT count(*) FROM t", "SELECT v FROM t FOR UPDATE", "SELECT missing FROM t", "BEGIN", "BEGIN", "COMMIT", "COMMIT", "ROLLBACK",
        "SAVEPOINT s", "ROLLBACK TO s", "SELECT json_import(1)", "CALL batches()",
    ];

    [Fact]
    public async Task Every_change_of_PostgreSQL_is_an_effect()
    {
        using var transcript = new Transcript(postgres["db"]);
        string[] schema =
        [
            "CREATE TABLE t (v int)",
            "CREATE TABLE mark ()",
            "CREATE FUNCTION json_import(int) RETURNS void AS 'INSERT INTO t VALUES (5)' LANGUAGE sql",
            "CREATE FUNCTION reverse(int) RETURNS void AS 'INSERT INTO t VALUES (6)' LANGUAGE sql",
            "CREATE PROCEDURE batches() AS $$ BEGIN INSERT INTO t VALUES (7); COMMIT; RAISE 'no'; END $$ LANGUAGE plpgsql",
        ];

        await CheckAsync(
            transcript,
            () => new NpgsqlConnection($"{transcript.ConnectionString};Pooling=false"),
            schema,
            [
                .. _common, "SELECT reverse(1)", "WITH gone AS (DELETE FROM t RETURNING v) SELECT 1", "END",
                "CREATE TABLE IF NOT EXISTS t (v int)",
            ],
            "SELECT concat(count(*), ' ', sum(v)) FROM t");
    }

    [Fact]
    public async Task A_creation_that_PostgreSQL_skips_is_no_effect()
    {
        const string Create = "CREATE SCHEMA IF NOT EXISTS s; CREATE TABLE IF NOT EXISTS s.t (v int)";
        using var transcript = new Transcript(postgres["db"]);
        await using var client = new NpgsqlConnection($"{transcript.ConnectionString};Pooling=false");
        await client.OpenAsync();
        (string Sql, bool HasEffect)[] requests =
        [
            (Create, true),
            (Create, false),
            ($"BEGIN; {Create}; COMMIT", false),
            ($"{Create}; CREATE INDEX IF NOT EXISTS i ON s.t (v)", true),
            ($"{Create}; CREATE INDEX IF NOT EXISTS i ON s.t (v)", false),
            ($"{Create}; INSERT INTO s.t VALUES (1)", true),
            ("DO $$ BEGIN CREATE SCHEMA IF NOT EXISTS s; INSERT INTO s.t VALUES (2); END $$", true),
        ];

        foreach (var (sql, _) in requests)
        {
            await RunAsync(client, sql);
        }

        var reports = transcript.ReadOnce().TakeLast(requests.Length);
        Assert.Equal(requests.Select(request => request.HasEffect), reports.Select(report => report.StartsWith('!')));
    }

    [Fact]
    public async Task Every_change_of_MariaDB_is_an_effect()
    {
        using var transcript = new Transcript(maria["db"]);
        string[] schema =
        [
            "CREATE TABLE t (v int)",
            "CREATE TABLE mark (v int)",
            "CREATE TABLE staging (v int)",
            "CREATE FUNCTION json_import(v int) RETURNS int MODIFIES SQL DATA BEGIN INSERT INTO t VALUES (5); RETURN 1; END",
            "CREATE PROCEDURE batches() BEGIN INSERT INTO t VALUES (7); COMMIT; SIGNAL SQLSTATE '45000'; END",
        ];

        await CheckAsync(
            transcript,
            () => new MySqlConnection($"{transcript.ConnectionString};Pooling=false"),
            schema,
            [.. _common, "SET autocommit = 0", "SET autocommit = 1", "TRUNCATE staging", "LOCK TABLES staging WRITE; UNLOCK TABLES"],
            "SELECT concat(count(*), ' ', coalesce(sum(v), 0)) FROM t");
    }

    private static async Task CheckAsync(
        Transcript transcript, Func<DbConnection> create, string[] schema, string[] statements, string dump)
    {
        await using DbConnection client = create(), observer = create();
        await Task.WhenAll(client.OpenAsync(), observer.OpenAsync());
        foreach (var sql in schema)
        {
            await RunAsync(observer, sql);
        }

        var (random, data) = (new Random(1), await RunAsync(observer, dump));
        var requests = new List<(string Sql, bool HasChanged)>();
        for (var count = 0; count < RequestCount; count++)
        {
            var sql = string.Join("; ", random.GetItems(statements, random.Next(1, 4)));
            await RunAsync(observer, "SELECT 1 FROM mark");
            await Record.ExceptionAsync(() => RunAsync(client, sql));
            var (before, after) = (data, data = await RunAsync(observer, dump));
            requests.Add((sql, !Equals(before, after)));
        }

        var reports = string.Join('\n', transcript.ReadOnce()).Split("SELECT mark").Skip(1).ToList();
        Assert.Equal(RequestCount, reports.Count);
        Assert.InRange(requests.Count(request => request.HasChanged), RequestCount / 10, RequestCount);
        var missed = requests.Index()
            .Where(request => request.Item.HasChanged && !reports[request.Index].Contains("\n! ", StringComparison.Ordinal))
            .Select(request => string.Join('\n', requests.Take(request.Index + 1).TakeLast(4)) + reports[request.Index])
            .ToList();
        Assert.True(missed.Count == 0, $"No effect was reported for the last request of:\n{string.Join("\n\n", missed)}");
    }

    private static async Task<object?> RunAsync(DbConnection connection, string sql)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        return await command.ExecuteScalarAsync();
    }
}
