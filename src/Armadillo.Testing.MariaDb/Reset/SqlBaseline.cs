using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Reset;

/// <summary>What the resets of MariaDB, of MySQL and of a database on an existing server have in common.</summary>
internal abstract class SqlBaseline(Topology topology, ServerContext server, TimeProvider time)
    : ServerBaseline(topology, server.Instance), IAsyncDisposable
{
    /// <summary>An application that writes all the time must not keep the reset from ending.</summary>
    protected const int MaxPasses = 3;

    private volatile bool _isOutdated;

    public sealed override bool IsOutdated => _isOutdated;

    protected ServerContext Server => server;

    protected BaselineSession Connection { get; } = new(server);

    protected LockRetry Retry { get; } = new(time);

    public static SqlBaseline Create(Topology topology, ServerContext server, TimeProvider time) =>
        server.IsExisting ? new DatabaseBaseline(topology, server, time)
        : server.Product.IsMySql ? new MySqlBaseline(topology, server, time)
        : new MariaDbBaseline(topology, server, time);

    public void MarkOutdated() => _isOutdated = true;

    public sealed override async Task CaptureAsync(CancellationToken cancellationToken)
    {
        _isOutdated = false;

        // Not the connection of the reset, which never waits for a lock.
        var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        await CaptureAsync(session, cancellationToken).ConfigureAwait(false);
    }

    public sealed override Task<IReadOnlyList<string>> DumpAsync(CancellationToken cancellationToken) =>
        ServerDump.CreateAsync(server, cancellationToken);

    public ValueTask DisposeAsync() => Connection.DisposeAsync();

    protected static async Task<HashSet<string>> ReadPreparedTransactionsAsync(SqlSession session, CancellationToken cancellationToken)
    {
        var query = session.Product.IsMySql ? "XA RECOVER CONVERT XID" : "XA RECOVER FORMAT = 'SQL'";
        return [.. (await session.QueryAsync(query, cancellationToken).ConfigureAwait(false)).Select(row => string.Join(' ', row))];
    }

    protected abstract Task CaptureAsync(SqlSession session, CancellationToken cancellationToken);

    /// <summary>Ends the connections of tests that keep a lock.</summary>
    /// <returns>Why the slow path is needed; <see langword="null"/> when it is not.</returns>
    protected async Task<string?> EndTransactionsAsync(
        SqlSession session, LockHolders locks, HashSet<string> preparedTransactions, CancellationToken cancellationToken)
    {
        var (ended, hasUnknown) = await locks.EndAsync(session, cancellationToken).ConfigureAwait(false);
        if (ended > 0)
        {
            Note($"{ended} connection{(ended == 1 ? "" : "s")} to {Instance.Name} with an open transaction or a lock ended");
        }

        var prepared = await ReadPreparedTransactionsAsync(session, cancellationToken).ConfigureAwait(false);
        return hasUnknown ? "a connection that may belong to the test keeps a transaction or a lock open"
            : prepared.SetEquals(preparedTransactions) ? null
            : "the prepared XA transactions changed";
    }
}
