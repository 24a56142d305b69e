using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ArangoDb.Wire;

/// <summary>Follows the stream transactions of one server, whose requests may use any connection.</summary>
internal sealed class StreamTransactions
{
    private const int MaxTransactions = 10_000;
    private const int MaxCollections = 100;

    /// <summary>The collections that each transaction was seen to write. They stay after its commit, which a client may repeat.</summary>
    private readonly Dictionary<string, SortedSet<string>> _written = [];

    /// <summary>Notes a statement, and returns what it is to its transaction.</summary>
    /// <param name="id">The transaction; null for none.</param>
    /// <param name="statement">The statement.</param>
    public TransactionRole Join(string? id, RequestStatement statement)
    {
        if (id is null || statement.Operation == StatementOperation.Read)
        {
            return TransactionRole.None;
        }

        if (!_written.TryGetValue(id, out var written))
        {
            if (_written.Count >= MaxTransactions)
            {
                _written.Clear();
            }

            written = _written[id] = new SortedSet<string>(StringComparer.Ordinal);
        }

        var writes = statement.Tables.Where(access => access.Kind != TableAccessKind.Read);
        written.UnionWith(writes.Select(access => access.Table.ToLowerInvariant()).Take(MaxCollections - written.Count));
        return TransactionRole.Write;
    }

    /// <returns>Null unless the call begins, commits or aborts a transaction.</returns>
    public ArangoRequest? Describe(ApiCall call) => (call.Method, call.Route) switch
    {
        ("POST", ["transaction", "begin"]) => DescribeLocks(call, StatementOperation.Begin, id: null),
        ("PUT", ["transaction", var id]) => DescribeCommit(call, id),

        // With "write" in place of an id, an administrator aborts the transactions of all clients.
        ("DELETE", ["transaction", not "write" and var id]) => DescribeLocks(call, StatementOperation.Rollback, id),
        _ => null,
    };

    /// <summary>
    /// The begin takes the locks of the collections and the abort releases them, so their order matters. The begin is also a point of lost
    /// responses: a client that never learns the id leaves the locks behind.
    /// </summary>
    private static ArangoRequest DescribeLocks(ApiCall call, StatementOperation operation, string? id) => new(RequestKind.Write, call.Name)
    {
        Text = call.Text,
        TransactionId = id,
        IsBegin = operation == StatementOperation.Begin,
        TransactionRole = operation == StatementOperation.Begin ? TransactionRole.Write : TransactionRole.None,
        Content = call.Request.Content,
        Headers = call.Request.Headers,
        ReadStatements = () => [new RequestStatement(operation) { AreTablesComplete = true }],
    };

    /// <summary>Any commit counts as an effect, because another coordinator may have got the writes.</summary>
    private ArangoRequest DescribeCommit(ApiCall call, string id)
    {
        string[] written = [.. _written.GetValueOrDefault(id) ?? []];
        return new ArangoRequest(RequestKind.Write, call.Name)
        {
            Text = call.Text,

            // The commit of an action must not pass for that of a background job.
            Pattern = $"{call.Name} ({string.Join(", ", written.Select(RequestNames.Generalize))})",
            MayHaveEffect = true,
            TransactionRole = TransactionRole.Commit,
            TransactionId = id,
            Footprint = written.Length > 0 ? new RequestFootprint(written, written) { DependsOnSchema = true } : null,
            ReadStatements = static () => [new RequestStatement(StatementOperation.Commit) { AreTablesComplete = true }],
        };
    }
}
