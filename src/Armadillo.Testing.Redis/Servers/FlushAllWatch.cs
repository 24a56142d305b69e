using System.Globalization;
using System.Net.Sockets;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis;

/// <summary>Notices a <c>FLUSHALL</c> that empties the databases of several tests, from the server's count of that command.</summary>
internal sealed class FlushAllWatch(Instance server)
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();

    /// <summary>The number of the last call that has hit a database which was given back since.</summary>
    private long _lastHit;

    /// <returns>Null if the server does not say it.</returns>
    public static async Task<long?> CountAsync(RedisConnection connection, CancellationToken cancellationToken)
    {
        var replies = await connection.SendAsync([new Command("INFO", "commandstats")], cancellationToken).ConfigureAwait(false);
        if (replies[0].Error is not null)
        {
            return null;
        }

        var calls = new ServerInfo(replies[0]).GetCalls("flushall");
        return calls is null ? 0 : long.Parse(calls.Split('=')[1], CultureInfo.InvariantCulture);
    }

    /// <summary>Returns the count at the beginning of a test; null if it is unknown.</summary>
    public async Task<long?> BeginAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(_timeout);
        try
        {
            using var connection = await RedisConnection.OpenAsync(server, limit.Token).ConfigureAwait(false);
            var count = await CountAsync(connection, limit.Token).ConfigureAwait(false);
            lock (_lock)
            {
                // A restart or CONFIG RESETSTAT lets the count begin anew.
                _lastHit = Math.Min(_lastHit, count ?? 0);
            }

            return count;
        }
        catch (Exception e) when (e is IOException or SocketException or InvalidOperationException or OperationCanceledException)
        {
            // The test may not need the server yet.
            return null;
        }
    }

    /// <summary>Warns if a call during this test has also hit the database of another.</summary>
    public void End(long? before, long? after)
    {
        if (before is null || after is null || after <= before)
        {
            return;
        }

        bool hasHitAnother;
        lock (_lock)
        {
            hasHitAnother = before < _lastHit;
            _lastHit = after.Value;
        }

        if (hasHitAnother)
        {
            server.WarnOnce("a FLUSHALL has emptied the TestRedis of every test that was running in parallel. Send FLUSHDB instead, as "
                + "FlushDatabaseAsync(redis.Number) does, or put [ExclusiveAccess] on the class whose tests send it.");
        }
    }
}
