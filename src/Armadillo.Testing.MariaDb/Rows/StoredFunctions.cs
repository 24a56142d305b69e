using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.MariaDb.Records;

/// <summary>Tells a recording which names are stored functions, and not built-in ones.</summary>
internal static class StoredFunctions
{
    /// <summary>Returns nothing, because the server does not enforce characteristics such as <c>READS SQL DATA</c>.</summary>
    public static Task<IReadOnlyDictionary<string, FunctionAccess>> ReadAccessAsync() =>
        Task.FromResult<IReadOnlyDictionary<string, FunctionAccess>>(new Dictionary<string, FunctionAccess>());

    /// <summary>Returns the functions of all databases without their bodies, because <c>IF</c> and others can skip a call.</summary>
    public static async Task<IReadOnlyDictionary<string, string>> ListAsync(ServerContext server, CancellationToken cancellationToken)
    {
        var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        const string Query = "SELECT routine_name FROM information_schema.routines WHERE routine_type = 'FUNCTION'";
        var rows = await session.QueryAsync(Query, cancellationToken).ConfigureAwait(false);
        return rows.Select(row => row[0].ToLowerInvariant()).Distinct().ToDictionary(name => name, _ => "");
    }
}
