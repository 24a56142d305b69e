using Armadillo.Testing.Kits;
using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis.Baselines;

/// <summary>Keeps the baseline in the RDB file, so that a killed server never comes back with an earlier test's keys.</summary>
internal sealed class Snapshot
{
    private static readonly TimeSpan _pollInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>From an age of 60 s, the writes of earlier tests can make a default server save in the middle of a later one.</summary>
    private static readonly TimeSpan _maxAge = TimeSpan.FromSeconds(30);

    /// <summary>The fields that change when the server writes the file. The time alone counts only seconds.</summary>
    private static readonly string[] _traces =
        ["run_id", "rdb_last_save_time", "rdb_bgsave_in_progress", "total_forks", "cmdstat_save", "cmdstat_bgsave", "cmdstat_debug"];

    /// <summary>The statistics when the file was last known to have the baseline.</summary>
    private ServerInfo? _known;
    private Deadline _renewal;

    /// <summary>Writes the current keys to the file.</summary>
    /// <returns>The statistics afterwards.</returns>
    public static async Task<ServerInfo> SaveAsync(RedisConnection connection, CancellationToken cancellationToken)
    {
        while (true)
        {
            var replies = await connection.SendAsync([new Command("SAVE"), ServerInfo.Request], cancellationToken).ConfigureAwait(false);

            // Settings for production may remove the command.
            if (replies[0].Error is not { } error || error.StartsWith("ERR unknown command", StringComparison.Ordinal))
            {
                return new ServerInfo(replies[1]);
            }

            if (!error.Contains("in progress", StringComparison.Ordinal))
            {
                throw new InvalidOperationException($"Redis cannot save the baseline: {error}");
            }

            await Task.Delay(_pollInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }
    }

    public async Task CaptureAsync(RedisConnection connection, CancellationToken cancellationToken)
    {
        _known = await SaveAsync(connection, cancellationToken).ConfigureAwait(false);
        _renewal = Deadline.After(_maxAge, TimeProvider.System);
    }

    /// <summary>Saves the restored keys, unless the file still has them. That spares most resets the wait for the disk.</summary>
    /// <param name="connection">The server.</param>
    /// <param name="afterTest">The statistics before the keys were restored. A test's FLUSHALL saves, but not that of the reset.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task RestoreAsync(RedisConnection connection, ServerInfo afterTest, CancellationToken cancellationToken)
    {
        var current = await ServerInfo.ReadAsync(connection, cancellationToken).ConfigureAwait(false);
        var wasFlushed = afterTest.GetCalls("flushall") != _known!.GetCalls("flushall");
        var wasSaved = _traces.Any(name => current[name] != _known[name]);
        if (wasFlushed || wasSaved || _renewal.HasPassed)
        {
            await CaptureAsync(connection, cancellationToken).ConfigureAwait(false);
        }
        else
        {
            _known = current;
        }
    }
}
