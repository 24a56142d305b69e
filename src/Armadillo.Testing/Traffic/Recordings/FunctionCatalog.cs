using System.Collections.Concurrent;
using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Recordings;

/// <summary>Asks one instance about the functions of a database.</summary>
internal sealed record FunctionProbe(
    string Server, Func<string, IReadOnlyList<string>, CancellationToken, Task<IReadOnlyDictionary<string, FunctionAccess>>> ReadAsync)
{
    /// <summary>Null if the kit cannot read the bodies of functions.</summary>
    public Func<string, IReadOnlyList<string>, CancellationToken, Task<IReadOnlyDictionary<string, string>>>? ReadBodiesAsync { get; init; }
}

/// <summary>Gives the core the function probes of one kit.</summary>
internal sealed record KitFunctionProbes(Func<IEnumerable<FunctionProbe>> Create);

/// <summary>What the servers have said about the functions that the statements of a recording call.</summary>
internal sealed class FunctionCatalog
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(10);

    /// <summary>After these words, a statement of a body may not run.</summary>
    private static readonly string[] _branches = ["IF", "CASE", "LOOP", "WHILE", "FOR", "FOREACH", "EXIT", "RETURN", "EXCEPTION"];

    private readonly Dictionary<(string Server, string? Database), IReadOnlyDictionary<string, FunctionAccess>> _databases = [];
    private readonly Dictionary<(string Server, string? Database), IReadOnlyDictionary<string, string>> _bodies = [];
    private readonly ConcurrentDictionary<string, List<RequestStatement>> _firstWrites = [];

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
                var needsBodies = group.Any(observed => observed.Request.HasCallInWrite);
                await catalog.AddAsync(probe, database, names, needsBodies).ConfigureAwait(false);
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

    /// <summary>Returns the most that the functions in some tokens can do.</summary>
    public FunctionAccess GetAccess(ObservedRequest request, List<string> tokens) =>
        ListCalls(tokens).Select(name => GetAccess(request, name)).DefaultIfEmpty(FunctionAccess.None).Max();

    public FunctionAccess GetAccess(ObservedRequest request, string name) =>
        _databases.GetValueOrDefault((request.Server, request.Database))?.GetValueOrDefault(name, FunctionAccess.Write)
        ?? FunctionAccess.Write;

    /// <summary>Returns whether the server has said that no user has defined a function of a name which may write.</summary>
    public bool IsBuiltIn(ObservedRequest request, string name) => GetAccess(request, name) == FunctionAccess.Write
        && _bodies.GetValueOrDefault((request.Server, request.Database))?.ContainsKey(name) is false;

    /// <summary>Returns the writes that each call of a function runs, as far as its body shows them.</summary>
    public List<RequestStatement> ListFirstWrites(ObservedRequest request, string name, SqlDialect dialect) =>
        _bodies.GetValueOrDefault((request.Server, request.Database))?.GetValueOrDefault(name) is { } body
            ? _firstWrites.GetOrAdd(body, ReadFirstWrites, dialect)
            : [];

    private static List<RequestStatement> ReadFirstWrites(string body, SqlDialect dialect)
    {
        var writes = new List<RequestStatement>();
        var positions = new List<Range>();
        var offset = 0;
        foreach (var tokens in SqlTokens.Split(body, dialect, keepsStrings: false, positions))
        {
            var start = tokens.TakeWhile(token => token.ToUpperInvariant() is "BEGIN" or "ATOMIC" or "DECLARE").Count();
            if (start < tokens.Count)
            {
                if (tokens[start] == "<" || _branches.Contains(tokens[start], StringComparer.OrdinalIgnoreCase))
                {
                    break;
                }

                var text = body[positions[offset + start].Start..positions[offset + tokens.Count - 1].End];
                writes.AddRange(SqlStatements.Read(text, isTruncated: false, dialect, parameters: []));
            }

            offset += tokens.Count;
        }

        return writes.FindAll(statement => statement.Operation == StatementOperation.Write);
    }

    private static IEnumerable<string> ListCalls(List<string> tokens) =>
        SqlSummary.ListCalls(tokens).Select(name => name.ToLowerInvariant());

    private static List<string> ListCalls(IEnumerable<ObservedRequest> requests) =>
    [
        .. requests.SelectMany(observed => observed.Request.Copy().NewStatements)
            .Where(statement => statement is { Operation: StatementOperation.Unknown or StatementOperation.Write, Source: not null })
            .DistinctBy(statement => statement.Source).SelectMany(ListCalls).Distinct(),
    ];

    private async Task AddAsync(FunctionProbe probe, string database, List<string> names, bool needsBodies)
    {
        using var timeout = new CancellationTokenSource(_timeout, TimeProvider.System);
        try
        {
            var known = await probe.ReadAsync(database, names, timeout.Token).ConfigureAwait(false);
            _databases[(probe.Server, database)] = known;
            var writing = names.FindAll(name => known.GetValueOrDefault(name, FunctionAccess.Write) == FunctionAccess.Write);
            if (needsBodies && writing.Count > 0 && probe.ReadBodiesAsync is { } readBodiesAsync)
            {
                _bodies[(probe.Server, database)] = await readBodiesAsync(database, writing, timeout.Token).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The action may have stopped the server or dropped the database. Its functions stay unknown, which an assertion reports.
        }
    }
}
