using Armadillo.Testing.Kits;
using Armadillo.Testing.Redis.Protocol;
using Armadillo.Testing.Specs;

namespace Armadillo.Testing.Redis.Existing;

/// <summary>
/// The database that one topology uses on an existing server. It is never database 0, because every client that names none
/// writes there. Keys in an unclaimed database are never deleted: nothing proves that a killed test process wrote them all.
/// </summary>
internal sealed class RedisLease : IServerLease
{
    private const int MaxDatabases = 1 << 16;

    /// <summary>Shorter than the limit of a start, so that the failure has the cause.</summary>
    private static readonly TimeSpan _startTimeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan _firstInterval = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan _maxInterval = TimeSpan.FromMilliseconds(500);

    private readonly List<string> _notes = [];
    private readonly ClientWatch _clients;
    private readonly ClaimProxy _proxy;
    private readonly int _databaseCount;
    private ClaimedDatabase? _claimed;

    private RedisLease(ClientWatch clients, int databaseCount)
    {
        (_clients, _databaseCount) = (clients, databaseCount);
        _proxy = new ClaimProxy(Server.Endpoint, number => number == _claimed?.Number ? _claimed.Written : null);
    }

    public RedisAddress Server => _clients.Server;

    public ClaimedDatabase Database { get; private set; } = null!;

    public IReadOnlyDictionary<string, string> Access => Server.At(_proxy.Endpoint.Authority).Describe(Database.Number);

    public Uri ProxyEndpoint => _proxy.Endpoint;

    public IReadOnlyList<string> Notes => [.. _notes];

    public static async Task<IServerLease> AcquireAsync(RedisAddress server, CancellationToken cancellationToken)
    {
        using var connection = await ClientWatch.ConnectAsync(server, cancellationToken).ConfigureAwait(false);
        await connection.ExecuteAsync(new Command("SELECT", 0), cancellationToken).ConfigureAwait(false);
        var role = await connection.SendAsync([new Command("ROLE")], cancellationToken).ConfigureAwait(false);
        if (role[0].Items is [{ Text: "slave" }, ..])
        {
            throw new InvalidOperationException("The server is a replica. Give the address of its primary.");
        }

        var databaseCount = await CountDatabasesAsync(connection, cancellationToken).ConfigureAwait(false);
        var clients = await ClientWatch.StartAsync(server, connection, cancellationToken).ConfigureAwait(false);
        var lease = new RedisLease(clients, databaseCount);
        try
        {
            lease.Database = lease._claimed = await lease.ClaimAsync(cancellationToken).ConfigureAwait(false);
            return lease;
        }
        catch
        {
            // The cause matters more. A later run removes the user.
            await lease.DisposeAsync().AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    /// <summary>Claims the free database with the highest number. Waits while other fixtures have some that they will give back.</summary>
    /// <exception cref="InvalidOperationException">None is free.</exception>
    private async Task<ClaimedDatabase> ClaimAsync(CancellationToken cancellationToken)
    {
        using var connection = await RedisConnection.OpenAsync(Server, cancellationToken).ConfigureAwait(false);
        var deadline = Deadline.After(_startTimeout, TimeProvider.System);
        var wasHopeless = false;
        for (var interval = _firstInterval; ; interval = interval * 2 < _maxInterval ? interval * 2 : _maxInterval)
        {
            var (claimed, filled, visited) = (new List<int>(), new List<int>(), new List<int>());
            var others = await _clients.ListOthersAsync(connection, cancellationToken).ConfigureAwait(false);
            for (var number = _databaseCount - 1; number > 0; number--)
            {
                var state = await ClaimedDatabase.InspectAsync(connection, number, cancellationToken).ConfigureAwait(false);
                if (state.Claims > 0)
                {
                    claimed.Insert(0, number);
                }
                else if (!state.IsEmpty)
                {
                    filled.Insert(0, number);
                }
                else if (others.Exists(client => client.Database == number))
                {
                    visited.Insert(0, number);
                }
                else if (await TryClaimAsync(number).ConfigureAwait(false) is { } free)
                {
                    return free;
                }
                else
                {
                    claimed.Insert(0, number);
                }
            }

            // Twice, because another process may have claimed and filled a database between the two questions about it.
            var isHopeless = claimed.Count == 0;
            if ((isHopeless && wasHopeless) || deadline.HasPassed)
            {
                throw new InvalidOperationException(
                    $"The Redis server at {Server.Endpoint.Authority} has no free database. Database 0 is never used; "
                    + $"claimed by tests: {Format(claimed)}; not empty: {Format(filled)}; selected by other clients: {Format(visited)}. "
                    + "Empty those that killed test runs have left, or start the server with more, for example --databases 64.");
            }

            wasHopeless = isHopeless;

            // At random, so that two that have backed off from the same database do not meet again.
            await Task.Delay(interval * (0.5 + (Random.Shared.NextDouble() / 2)), TimeProvider.System, cancellationToken)
                .ConfigureAwait(false);
        }

        Task<ClaimedDatabase?> TryClaimAsync(int number) => ClaimedDatabase.TryClaimAsync(_clients, connection, number, cancellationToken);

        static string Format(List<int> numbers) => numbers.Count == 0 ? "none" : string.Join(", ", numbers);
    }

    /// <summary>Lists the first keys of the claimed database, and nothing of the others.</summary>
    public async Task<IReadOnlyList<string>> DescribeKeysAsync(CancellationToken cancellationToken)
    {
        using var connection = await Database.OpenAsync(cancellationToken).ConfigureAwait(false);
        var keys = await ClaimedDatabase.ListKeysAsync(connection, cancellationToken).ConfigureAwait(false);
        if (keys.Count == 0)
        {
            return [];
        }

        var questions = keys.Take(200).SelectMany(key => new Command[] { new("TYPE", key), new("TTL", key) });
        var replies = await connection.SendAsync([.. questions], cancellationToken).ConfigureAwait(false);
        var lines = keys.Zip(replies.Chunk(2), (key, facts) => $"{facts[0].Text} {new Reply(key).Text} (expires in {facts[1].Text} s)");
        return [$"database {Database.Number}: keys={keys.Count}", .. lines];
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            await _proxy.DisposeAsync().ConfigureAwait(false);
            var claimed = Interlocked.Exchange(ref _claimed, null);
            if (claimed is not null && await claimed.ReleaseAsync().ConfigureAwait(false) is { } doubt)
            {
                _notes.Add(doubt);
            }
        }
        finally
        {
            await _clients.StopAsync().ConfigureAwait(false);
        }
    }

    /// <summary>By trying, because shared servers often disable CONFIG.</summary>
    private static async Task<int> CountDatabasesAsync(RedisConnection connection, CancellationToken cancellationToken)
    {
        var (existing, missing) = (0, MaxDatabases);
        while (missing - existing > 1)
        {
            var middle = (existing + missing) / 2;
            var replies = await connection.SendAsync([new("SELECT", middle), new("SELECT", 0)], cancellationToken).ConfigureAwait(false);
            (existing, missing) = replies[0].Error is null ? (middle, missing) : (existing, middle);
        }

        return missing > 1 ? missing : throw new InvalidOperationException(
            "The server has only database 0, as in cluster mode. The kit needs numbered databases to keep its keys apart from others.");
    }
}
