using System.Collections.Concurrent;
using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis.Existing;

/// <summary>
/// Finds the clients of others on an existing server. An empty database may be the idle job queue of an application, and such a client may
/// write the same keys as the tests.
/// </summary>
internal sealed class ClientWatch
{
    /// <summary>Enough for another test process to get from its first connection to its first claim.</summary>
    private const int MaxAttempts = 8;

    private static readonly TimeSpan _maxRetryInterval = TimeSpan.FromMilliseconds(500);

    private readonly RedisAddress _givenAddress;

    /// <summary>The newest client that was there before the tests; null when the server does not list its clients.</summary>
    private readonly long? _lastEarlierClient;

    private readonly ConcurrentDictionary<int, bool> _usedDatabases = [];

    private ClientWatch(RedisAddress givenAddress, RedisAddress? userAddress, long? lastEarlierClient) =>
        (_givenAddress, Server, _lastEarlierClient) = (givenAddress, userAddress ?? givenAddress, lastEarlierClient);

    /// <summary>The address of the server itself, with the login of the tests and the library.</summary>
    public RedisAddress Server { get; }

    private bool HasOwnUser => Server != _givenAddress;

    /// <summary>Connects to a server on which the clients of others can be seen, or which has none.</summary>
    /// <exception cref="InvalidOperationException">The server has other clients, and does not say which databases they use.</exception>
    public static async Task<RedisConnection> ConnectAsync(RedisAddress server, CancellationToken cancellationToken)
    {
        for (var attempt = 1; attempt <= MaxAttempts; attempt++)
        {
            var connection = await RedisConnection.OpenAsync(server, cancellationToken).ConfigureAwait(false);
            var isSafe = false;
            try
            {
                isSafe = await CanRuleOutOthersAsync(connection, cancellationToken).ConfigureAwait(false);
                if (isSafe)
                {
                    return connection;
                }
            }
            finally
            {
                if (!isSafe)
                {
                    connection.Dispose();
                }
            }

            // At random, so that two runs that have taken each other for an application do not meet again.
            await Task.Delay(_maxRetryInterval * Random.Shared.NextDouble(), TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }

        throw new InvalidOperationException(
            $"The Redis server at {server.Endpoint.Authority} may have other clients, and does not say which databases they use, so the "
            + "tests could delete their keys. Allow the user to list them (ACL SETUSER NAME +client|list), or use another server.");
    }

    /// <param name="server">The address that the spec gives.</param>
    /// <param name="connection">Must stay open until the first database is claimed.</param>
    /// <param name="cancellationToken">Cancels the commands.</param>
    public static async Task<ClientWatch> StartAsync(RedisAddress server, RedisConnection connection, CancellationToken cancellationToken)
    {
        if (await ConnectedClient.TryListAsync(connection, cancellationToken).ConfigureAwait(false) is not { } clients)
        {
            return new ClientWatch(server, userAddress: null, lastEarlierClient: null);
        }

        var userAddress = await RunUsers.TryCreateAsync(server, connection, cancellationToken).ConfigureAwait(false);
        return new ClientWatch(server, userAddress, clients.Max(client => client.Id));
    }

    /// <summary>Lists the connected clients that do not belong to tests.</summary>
    public async Task<List<ConnectedClient>> ListOthersAsync(RedisConnection connection, CancellationToken cancellationToken)
    {
        if (_lastEarlierClient is null)
        {
            return [];
        }

        var clients = await ConnectedClient.TryListAsync(connection, cancellationToken).ConfigureAwait(false)
            ?? throw new InvalidOperationException($"The Redis server at {Server.Endpoint.Authority} no longer allows CLIENT LIST.");
        return clients.FindAll(client => !BelongsToTests(client));
    }

    /// <summary>Notes that the tests get the address of a database.</summary>
    public void OnClaimed(int database) => _usedDatabases[database] = true;

    public Task StopAsync() => HasOwnUser ? RunUsers.RemoveAsync(_givenAddress, Server.User!) : Task.CompletedTask;

    private static async Task<bool> CanRuleOutOthersAsync(RedisConnection connection, CancellationToken cancellationToken)
    {
        if (await ConnectedClient.TryListAsync(connection, cancellationToken).ConfigureAwait(false) is not null)
        {
            return true;
        }

        // A run that has a claim was alone when it began, and its clients cannot be counted.
        Command[] questions = [new("PUBSUB", "CHANNELS", $"{ClaimedDatabase.ChannelPrefix}*"), new("INFO", "clients")];
        var replies = await connection.SendAsync(questions, cancellationToken).ConfigureAwait(false);
        return replies[0].Items is [_, ..] || (replies[1].Error is null && new ServerInfo(replies[1])["connected_clients"] == "1");
    }

    private bool BelongsToTests(ConnectedClient client)
    {
        if (RunUsers.Contains(client.User))
        {
            return true;
        }

        return !HasOwnUser && client.User == (Server.User ?? ConnectedClient.DefaultUser) && client.Id > _lastEarlierClient
            && _usedDatabases.ContainsKey(client.Database);
    }
}
