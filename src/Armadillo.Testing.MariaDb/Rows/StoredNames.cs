using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.MariaDb.Records;

/// <summary>Tells a recording which functions and tables exist. A statement can name those of any database.</summary>
internal static class StoredNames
{
    private static readonly string[] _systemDatabases = ["mysql", "sys", "information_schema", "performance_schema"];

    /// <summary>Each stored function may write: the server does not enforce characteristics such as <c>READS SQL DATA</c>.</summary>
    public static async Task<IReadOnlyDictionary<string, FunctionAccess>> ListFunctionsAsync(
        ServerContext server, CancellationToken cancellationToken)
    {
        const string Query = "SELECT routine_name FROM information_schema.routines WHERE routine_type = 'FUNCTION'";
        var rows = await QueryAsync(server, Query, cancellationToken).ConfigureAwait(false);
        return rows.Select(row => row[0].ToLowerInvariant()).Distinct().ToDictionary(name => name, _ => FunctionAccess.Write);
    }

    /// <summary>The server's own tables have everyday names, such as <c>user</c>, so they count only with their database.</summary>
    public static async Task<IEnumerable<string>> ListTablesAsync(ServerContext server, CancellationToken cancellationToken)
    {
        const string Query = "SELECT table_schema, table_name FROM information_schema.tables";
        var rows = await QueryAsync(server, Query, cancellationToken).ConfigureAwait(false);
        return rows.Select(row => $"{row[0]}.{row[1]}").Concat(rows.Where(row => !_systemDatabases.Contains(row[0])).Select(row => row[1]));
    }

    private static async Task<List<string[]>> QueryAsync(ServerContext server, string query, CancellationToken cancellationToken)
    {
        var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        return await session.QueryAsync(query, cancellationToken).ConfigureAwait(false);
    }
}
