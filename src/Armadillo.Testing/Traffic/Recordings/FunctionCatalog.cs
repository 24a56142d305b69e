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
        var calling = requests.Select(request => request.Observed)
            .Where(observed => observed.Request.HasUnknownSql || observed.Request.HasCallInWrite);
        foreach (var group in calling.GroupBy(observed => (observed.Server, observed.Database)))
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

    /// <summary>Returns the names of the functions in a statement, in lower case.</summary>
    public static IEnumerable<string> ListCalls(RequestStatement statement)
    {
        var calls = SqlTokens.Split(statement.Source ?? "", statement.Dialect).SelectMany(ListCalls);
        if (statement.Operation != StatementOperation.Write)
        {
            return calls;
        }

        // In a write, a list of columns or values can follow these words.
        string[] others = ["insert", "value", .. statement.Tables.Select(access => access.Table)];
        return calls.Except(others, StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>Returns the most that the functions in the tokens of a query can do.</summary>
    public FunctionAccess GetAccess(ObservedRequest request, List<string> tokens) =>
        GetWidest(request, ListCalls(tokens), ofUnlisted: FunctionAccess.Write);

    /// <summary>Returns the most that the functions in an insert, update or deletion can do. It is none for other statements.</summary>
    /// <remarks>Many other words come before a parenthesis there, so a name that the server does not list is no stored function.</remarks>
    public FunctionAccess GetAccessInWrite(ObservedRequest request, RequestStatement statement) =>
        request.Request.HasCallInWrite && statement.Operation == StatementOperation.Write
            ? GetWidest(request, ListCalls(statement), ofUnlisted: FunctionAccess.None)
            : FunctionAccess.None;

    /// <summary>Returns a function in a statement that a server has listed as able to use tables; null for none.</summary>
    public string? FindCallWithAccess(RequestStatement statement) =>
        ListCalls(statement).FirstOrDefault(name => _databases.Values.Any(listed => listed.GetValueOrDefault(name) != FunctionAccess.None));

    private static IEnumerable<string> ListCalls(List<string> tokens) =>
        SqlSummary.ListCalls(tokens).Select(name => name.ToLowerInvariant());

    private static List<string> ListCalls(IEnumerable<ObservedRequest> requests) =>
    [
        .. requests.SelectMany(observed => observed.Request.Copy().NewStatements)
            .Where(statement => statement is { Operation: StatementOperation.Unknown or StatementOperation.Write, Source: not null })
            .DistinctBy(statement => statement.Source).SelectMany(ListCalls).Distinct(),
    ];

    private FunctionAccess GetWidest(ObservedRequest request, IEnumerable<string> names, FunctionAccess ofUnlisted)
    {
        var listed = _databases.GetValueOrDefault((request.Server, request.Database));
        return names.Select(name => listed?.GetValueOrDefault(name, ofUnlisted) ?? FunctionAccess.Write).DefaultIfEmpty().Max();
    }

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
