using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Recordings;

/// <summary>Asks one instance about the functions of a database.</summary>
internal sealed record FunctionProbe(
    string Server, Func<string, IReadOnlyList<string>, CancellationToken, Task<IReadOnlyDictionary<string, FunctionAccess>>> ReadAsync);

/// <summary>Gives the core the function probes of one kit.</summary>
internal sealed record KitFunctionProbes(Func<IEnumerable<FunctionProbe>> Create);

/// <summary>What the servers have said about the functions that the statements of a recording call.</summary>
internal sealed class FunctionCatalog
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(10);

    private readonly Dictionary<(string Server, string? Database), IReadOnlyDictionary<string, FunctionAccess>> _databases = [];

    public static async Task<FunctionCatalog> ReadAsync(List<KeptRequest> requests, IEnumerable<FunctionProbe> probes)
    {
        var catalog = new FunctionCatalog();
        var unknown = requests.Select(request => request.Observed).Where(observed => observed.Request.HasUnknownSql);
        foreach (var group in unknown.GroupBy(observed => (observed.Server, observed.Database)))
        {
            // A server that has not responded to the action may be suspended.
            if (group.Key.Database is { } database && group.Any(observed => observed.Response is not null)
                && probes.FirstOrDefault(probe => probe.Server == group.Key.Server) is { } probe && ListCalls(group) is [_, ..] names)
            {
                await catalog.AddAsync(probe, database, names).ConfigureAwait(false);
            }
        }

        return catalog;
    }

    /// <summary>Returns the most that the functions in some tokens can do.</summary>
    public FunctionAccess GetAccess(ObservedRequest request, List<string> tokens)
    {
        var known = _databases.GetValueOrDefault((request.Server, request.Database));
        return ListCalls(tokens).Select(name => known?.GetValueOrDefault(name, FunctionAccess.Write) ?? FunctionAccess.Write)
            .DefaultIfEmpty(FunctionAccess.None).Max();
    }

    private static IEnumerable<string> ListCalls(List<string> tokens) =>
        SqlSummary.ListCalls(tokens).Select(name => name.ToLowerInvariant());

    private static List<string> ListCalls(IEnumerable<ObservedRequest> requests) =>
    [
        .. requests.SelectMany(observed => observed.Request.Copy().NewStatements)
            .Where(statement => statement is { Operation: StatementOperation.Unknown, Source: not null })
            .DistinctBy(statement => statement.Source)
            .SelectMany(statement => SqlTokens.Split(statement.Source!, statement.Dialect)).SelectMany(ListCalls).Distinct(),
    ];

    private async Task AddAsync(FunctionProbe probe, string database, List<string> names)
    {
        using var timeout = new CancellationTokenSource(_timeout, TimeProvider.System);
        try
        {
            _databases[(probe.Server, database)] = await probe.ReadAsync(database, names, timeout.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The action may have stopped the server or dropped the database. Its functions stay unknown, which an assertion reports.
        }
    }
}
