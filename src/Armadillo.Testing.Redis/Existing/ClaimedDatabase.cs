using System.Globalization;
using System.Net.Sockets;
using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis.Existing;

/// <summary>
/// A numbered database of an existing server that was empty, and that neither another test process nor an application uses. The claim is
/// a subscription to a channel with its number: it ends with its process, leaves no key, and the server's idle timeout does not apply.
/// </summary>
internal sealed class ClaimedDatabase
{
    public const string ChannelPrefix = "armadillo-testing:database:";

    private readonly ClientWatch _clients;
    private readonly RedisConnection _subscription;

    /// <summary>A client of others that was seen in this database. Its keys may still be there after it has gone.</summary>
    private ConnectedClient? _visitor;

    private ClaimedDatabase(ClientWatch clients, int number, RedisConnection subscription) =>
        (_clients, Number, _subscription) = (clients, number, subscription);

    public int Number { get; }

    public WrittenKeys Written { get; } = new();

    /// <summary>Returns how many connections claim a database, and whether it has no keys.</summary>
    public static async Task<(long Claims, bool IsEmpty)> InspectAsync(
        RedisConnection connection, int number, CancellationToken cancellationToken)
    {
        // Back to database 0 at once, so that no other run takes this connection for that of an application.
        Command[] commands = [new("PUBSUB", "NUMSUB", GetChannel(number)), new("SELECT", number), new("DBSIZE"), new("SELECT", 0)];
        var replies = await connection.SendAsync(commands, cancellationToken).ConfigureAwait(false);
        new Reply(Items: replies).EnsureSuccess();
        return (replies[0].Items![1].Number, replies[2].Number == 0);
    }

    /// <returns>Null when somebody else was faster. Of two that subscribe at once, at least one sees the other.</returns>
    public static async Task<ClaimedDatabase?> TryClaimAsync(
        ClientWatch clients, RedisConnection connection, int number, CancellationToken cancellationToken)
    {
        var subscription = await RedisConnection.OpenAsync(clients.Server, cancellationToken).ConfigureAwait(false);
        ClaimedDatabase? claimed = null;
        try
        {
            await subscription.ExecuteAsync(new Command("SUBSCRIBE", GetChannel(number)), cancellationToken).ConfigureAwait(false);
            var state = await InspectAsync(connection, number, cancellationToken).ConfigureAwait(false);
            if (state is (1, true))
            {
                claimed = new ClaimedDatabase(clients, number, subscription);
                clients.OnClaimed(number);
            }

            return claimed;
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
        var connection = await RedisConnection.OpenAsync(_clients.Server, cancellationToken).ConfigureAwait(false);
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

    /// <summary>Looks for a client of others in this database. Once one was there, the keys are never deleted.</summary>
    public async Task LookForVisitorAsync(RedisConnection connection, CancellationToken cancellationToken) => _visitor ??=
        (await _clients.ListOthersAsync(connection, cancellationToken).ConfigureAwait(false)).Find(client => client.Database == Number);

    /// <summary>
    /// Deletes the keys that the tests have written, unless they are kept, and runs commands, in one transaction.
    /// </summary>
    /// <returns>Why the keys were left alone; null when they were replaced.</returns>
    /// <exception cref="InvalidOperationException">The claim is lost, so the keys may be those of somebody else.</exception>
    public async Task<string?> TryReplaceKeysAsync(
        IReadOnlyList<Command> commands, Predicate<byte[]> isKept, CancellationToken cancellationToken)
    {
        // First, because the run that has taken over a lost claim has also removed the user.
        await ThrowIfClaimIsLostAsync(cancellationToken).ConfigureAwait(false);
        using var connection = await OpenAsync(cancellationToken).ConfigureAwait(false);
        var keys = await ListKeysAsync(connection, cancellationToken).ConfigureAwait(false);
        keys.RemoveAll(isKept);
        await ThrowIfClaimIsLostAsync(cancellationToken).ConfigureAwait(false);

        // After the keys were listed, so that it sees whoever has just written one.
        await LookForVisitorAsync(connection, cancellationToken).ConfigureAwait(false);
        if (_visitor is not null && keys.Count + commands.Count > 0)
        {
            return $"the keys in database {Number} of the server at {_clients.Server.Endpoint.Authority} were left alone, because another "
                + $"client uses it ({_visitor}); a client of the tests must connect with the fixture's connection string or URL";
        }

        var own = keys.FindAll(Written.Contains);
        var deletions = own.Chunk(1000).Select(chunk => new Command(["DEL", .. chunk]));
        var replies = await connection.SendAsync([new("MULTI"), .. deletions, .. commands, new("EXEC")], cancellationToken)
            .ConfigureAwait(false);
        new Reply(Items: replies).EnsureSuccess();
        return own.Count == keys.Count
            ? null
            : $"{keys.Count - own.Count} of the keys in database {Number} of the server at {_clients.Server.Endpoint.Authority} were left "
                + "alone, because they were not written through the fixture's connection string or URL";
    }

    /// <summary>Empties the database and gives up the claim.</summary>
    /// <returns>Why the keys were left alone; null when they were deleted.</returns>
    public async Task<string?> ReleaseAsync()
    {
        using (_subscription)
        {
            var doubt = await TryReplaceKeysAsync([], static _ => false, CancellationToken.None).ConfigureAwait(false);

            // The server would notice the closed connection a little later.
            await _subscription.SendAsync([new Command("UNSUBSCRIBE")], CancellationToken.None).ConfigureAwait(false);
            return doubt;
        }
    }

    private static string GetChannel(int number) => string.Create(CultureInfo.InvariantCulture, $"{ChannelPrefix}{number}");

    private async Task ThrowIfClaimIsLostAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _subscription.ExecuteAsync(new Command("PING"), cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or SocketException or InvalidOperationException)
        {
            // The last one comes from a socket that has failed before.
            throw new InvalidOperationException(
                $"The server at {_clients.Server.Endpoint.Authority} closed the connection that claimed database {Number}. "
                + "Its keys were left alone, because somebody else may be using it now.",
                e);
        }
    }
}
