using System.Net.Sockets;

namespace Armadillo.Testing.Redis.Protocol;

/// <summary>
/// Learns which keys others write on one server, from one reset to the next. A server can have several baselines, and all of them share
/// its two connections: it serves the one that has begun last.
/// </summary>
internal sealed class WriteTracker(Instance server) : IDisposable
{
    private Session? _session;

    /// <summary>Begins to track for a baseline, and forgets all earlier writes. A server that refuses is not tracked.</summary>
    public async Task BeginAsync(object owner, CancellationToken cancellationToken)
    {
        Dispose();
        if (await KeyChanges.TryStartAsync(server, cancellationToken).ConfigureAwait(false) is not { } changes)
        {
            return;
        }

        RedisConnection? connection = null;
        try
        {
            connection = await RedisConnection.OpenAsync(server, cancellationToken).ConfigureAwait(false);
            Command[] commands = [changes.TrackingOthersCommand, new("CLIENT", "ID"), ServerInfo.Request];
            if (await connection.SendAsync(commands, cancellationToken).ConfigureAwait(false) is [{ Error: null }, var id, var info])
            {
                _session = new Session(owner, connection, id.Number, changes, new ServerInfo(info));
            }
        }
        finally
        {
            if (_session is null)
            {
                connection?.Dispose();
                changes.Dispose();
            }
        }
    }

    /// <summary>Returns a connection whose writes are not reported; null unless the server is tracked for this baseline.</summary>
    public RedisConnection? FindConnection(object owner) => _session is { } session && session.Owner == owner ? session.Connection : null;

    /// <summary>Returns the names of the keys that were written since the last call, in any database, and the state after that.</summary>
    /// <returns>Null when a write may have gone unreported. The tracking then ends.</returns>
    public async Task<(List<byte[]> Names, ServerInfo Info)?> TakeAsync(object owner, CancellationToken cancellationToken)
    {
        if (_session is not { } session || session.Owner != owner)
        {
            return null;
        }

        try
        {
            var names = await session.Changes.TakeAsync(cancellationToken).ConfigureAwait(false);

            // Its response also proves that the tracking, which ends with this connection, has lasted.
            var info = await ServerInfo.ReadAsync(session.Connection, cancellationToken).ConfigureAwait(false);
            if (!session.Changes.HasSeenFlush && !MayHaveWrittenSilently(session.Start, info))
            {
                names.AddRange(session.Peeked);
                session.Peeked.Clear();
                return (names, info);
            }
        }
        catch (Exception e) when (e is IOException or SocketException or InvalidOperationException)
        {
            // The server was restarted, or has closed a connection.
        }

        Dispose();
        return null;
    }

    /// <summary>Returns the names that the next <see cref="TakeAsync"/> will return too; null when they are unknown.</summary>
    public async Task<List<byte[]>?> PeekAsync(object owner, CancellationToken cancellationToken)
    {
        try
        {
            var names = (await TakeAsync(owner, cancellationToken).ConfigureAwait(false))?.Names;
            _session?.Peeked.AddRange(names ?? []);
            return names;
        }
        catch
        {
            // Some names may be lost, so the reset must write all keys.
            Dispose();
            throw;
        }
    }

    /// <summary>Returns how many of the server's clients are its own.</summary>
    public async Task<int> CountConnectionsAsync(RedisConnection connection, ServerInfo info, CancellationToken cancellationToken)
    {
        if (_session is not { } session || session.Start["run_id"] != info["run_id"])
        {
            return 0;
        }

        var command = new Command("CLIENT", "LIST", "ID", session.ConnectionId, session.Changes.ClientId);
        var replies = await connection.SendAsync([command], cancellationToken).ConfigureAwait(false);
        return replies[0].Text?.Count(character => character == '\n') ?? 0;
    }

    public void Dispose()
    {
        var session = Interlocked.Exchange(ref _session, null);
        session?.Connection.Dispose();
        session?.Changes.Dispose();
    }

    /// <summary>
    /// SWAPDB sends no message, and a module need not. Nor does a BITFIELD that lengthens a string and then fails with an overflow. Only
    /// statistics that nobody has reset can rule them out.
    /// </summary>
    private static bool MayHaveWrittenSilently(ServerInfo start, ServerInfo now)
    {
        // Versions before 7 do not count subcommands.
        if (now.GetCalls("client|tracking") is null || now.GetCalls("config|resetstat") is not null)
        {
            return true;
        }

        return now.CalledCommands.Any(name => IsSilent(name) && start.GetCalls(name) != now.GetCalls(name));

        // The reset itself lists the search indexes.
        static bool IsSilent(string name) => name is "swapdb" or "bitfield"
            || (name.Contains('.', StringComparison.Ordinal) && !name.Equals("ft._list", StringComparison.OrdinalIgnoreCase));
    }

    private sealed record Session(object Owner, RedisConnection Connection, long ConnectionId, KeyChanges Changes, ServerInfo Start)
    {
        public List<byte[]> Peeked { get; } = [];
    }
}
