using System.Globalization;
using System.Net.Sockets;
using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis.Leases;

/// <summary>
/// A numbered database of an existing server that was empty and that no other test process uses. The claim is a subscription to a
/// channel with its number: it ends with its process, leaves no key, and the server's idle timeout does not apply to it.
/// </summary>
internal sealed class ClaimedDatabase : IAsyncDisposable
{
    private readonly RedisAddress _server;
    private readonly RedisConnection _subscription;

    private ClaimedDatabase(RedisAddress server, int number, RedisConnection subscription) =>
        (_server, Number, _subscription) = (server, number, subscription);

    public int Number { get; }

    /// <summary>Returns how many connections claim a database, and whether it has no keys.</summary>
    public static async Task<(long Claims, bool IsEmpty)> InspectAsync(
        RedisConnection connection, int number, CancellationToken cancellationToken)
    {
        Command[] commands = [new("PUBSUB", "NUMSUB", GetChannel(number)), new("SELECT", number), new("DBSIZE")];
        var replies = await connection.SendAsync(commands, cancellationToken).ConfigureAwait(false);
        new Reply(Items: replies).EnsureSuccess();
        return (replies[0].Items![1].Number, replies[2].Number == 0);
    }

    /// <returns>Null when somebody else was faster. Of two that subscribe at once, at least one sees the other.</returns>
    public static async Task<ClaimedDatabase?> TryClaimAsync(
        RedisAddress server, RedisConnection connection, int number, CancellationToken cancellationToken)
    {
        var subscription = await RedisConnection.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        ClaimedDatabase? claimed = null;
        try
        {
            await subscription.ExecuteAsync(new Command("SUBSCRIBE", GetChannel(number)), cancellationToken).ConfigureAwait(false);
            var state = await InspectAsync(connection, number, cancellationToken).ConfigureAwait(false);
            return claimed = state is (1, true) ? new ClaimedDatabase(server, number, subscription) : null;
        }
        finally
        {
            if (claimed is null)
            {
                subscription.Dispose();
            }
        }
    }

    /// <summary>Lists the keys of the selected database without blocking the server for others.</summary>
    public static async Task<List<byte[]>> ListKeysAsync(RedisConnection connection, CancellationToken cancellationToken)
    {
        var (cursor, keys) = ("0", new List<byte[]>());
        do
        {
            var page = await connection.ExecuteAsync(new Command("SCAN", cursor, "COUNT", 1000), cancellationToken).ConfigureAwait(false);
            cursor = page.Items![0].Text!;
            keys.AddRange(page.Items[1].Items!.Select(key => key.Bytes!));
        }
        while (cursor != "0");

        return [.. keys.DistinctBy(Convert.ToBase64String)];
    }

    /// <summary>Returns a connection that has selected the database.</summary>
    public async Task<RedisConnection> OpenAsync(CancellationToken cancellationToken)
    {
        var connection = await RedisConnection.OpenAsync(_server, cancellationToken).ConfigureAwait(false);
        try
        {
            await connection.ExecuteAsync(new Command("SELECT", Number), cancellationToken).ConfigureAwait(false);
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Deletes all keys and runs commands, in one transaction. Not with FLUSHDB, which shared servers often disable, and which modules
    /// may take as the order to drop their indexes.
    /// </summary>
    /// <exception cref="InvalidOperationException">The claim is lost, so the keys may be those of somebody else.</exception>
    public async Task ReplaceKeysAsync(IEnumerable<Command> commands, CancellationToken cancellationToken)
    {
        using var connection = await OpenAsync(cancellationToken).ConfigureAwait(false);
        var keys = await ListKeysAsync(connection, cancellationToken).ConfigureAwait(false);
        try
        {
            await _subscription.ExecuteAsync(new Command("PING"), cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            throw new InvalidOperationException(
                $"The server at {_server.Endpoint.Authority} closed the connection that claimed database {Number}. "
                + "Its keys were left alone, because somebody else may be using it now.",
                e);
        }

        var deletions = keys.Chunk(1000).Select(chunk => new Command(["DEL", .. chunk]));
        var replies = await connection.SendAsync([new("MULTI"), .. deletions, .. commands, new("EXEC")], cancellationToken)
            .ConfigureAwait(false);
        new Reply(Items: replies).EnsureSuccess();
    }

    /// <summary>Empties the database and gives up the claim.</summary>
    public async ValueTask DisposeAsync()
    {
        using (_subscription)
        {
            await ReplaceKeysAsync([], CancellationToken.None).ConfigureAwait(false);

            // The server would notice the closed connection a little later.
            await _subscription.SendAsync([new Command("UNSUBSCRIBE")], CancellationToken.None).ConfigureAwait(false);
        }
    }

    private static string GetChannel(int number) => string.Create(CultureInfo.InvariantCulture, $"armadillo-testing:database:{number}");
}
