using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>What shows, within one launch of a server, that it has ended sessions whose connections may still be in pools.</summary>
/// <param name="Terminated">How many sessions have been terminated, by the OID of their database.</param>
/// <param name="Checkpointer">The ID of that process. The server replaces all its processes when one has crashed.</param>
internal sealed record EndedSessions(Dictionary<uint, long> Terminated, int Checkpointer)
{
    public const string CrashReason = "the server restarted its processes, as it does when one crashes";

    private const string Query = """
        SELECT oid, pg_stat_get_db_sessions_killed(oid),
            (SELECT coalesce(max(pid), 0) FROM pg_stat_get_activity(NULL) WHERE backend_type = 'checkpointer')
        FROM pg_database
        """;

    /// <summary>Must be the first query of a reset, because it reconnects if the client's own sessions have been ended too.</summary>
    public static async Task<EndedSessions> ReadAsync(SuperuserClient client, CancellationToken cancellationToken)
    {
        try
        {
            return await QueryAsync(client, cancellationToken).ConfigureAwait(false);
        }
        catch (NpgsqlException)
        {
            client.CloseIdleConnections();
            return await QueryAsync(client, cancellationToken).ConfigureAwait(false);
        }
    }

    public static BatchedQuery<Row> CreateQuery() =>
        new(Query, static row => new Row(row.GetFieldValue<uint>(0), row.GetInt64(1), row.GetInt32(2)));

    public static EndedSessions From(List<Row> rows) => new(rows.ToDictionary(row => row.Database, row => row.Count), rows[0].Checkpointer);

    public static string DescribeTermination(Instance server) => $"the test terminated sessions of {server.Name}";

    public bool HasCrashSince(EndedSessions earlier) => Checkpointer != earlier.Checkpointer;

    public bool HasTerminationSince(EndedSessions earlier, IEnumerable<uint> databases) =>
        databases.Any(database => Terminated.GetValueOrDefault(database) > earlier.Terminated.GetValueOrDefault(database));

    private static async Task<EndedSessions> QueryAsync(SuperuserClient client, CancellationToken cancellationToken) =>
        From(await client.QueryAsync(CreateQuery(), cancellationToken).ConfigureAwait(false));

    public sealed record Row(uint Database, long Count, int Checkpointer);
}
