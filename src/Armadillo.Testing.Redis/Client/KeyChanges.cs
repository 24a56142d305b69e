namespace Armadillo.Testing.Redis.Protocol;

/// <summary>Learns which keys are written, from the messages with which the server invalidates the caches of clients.</summary>
/// <remarks>In RESP 3, they need no subscription, which a test would find among the channels.</remarks>
internal sealed class KeyChanges(RedisConnection connection) : IDisposable
{
    /// <summary>Returns null when the server refuses.</summary>
    public static async Task<KeyChanges?> TryStartAsync(Instance server, CancellationToken cancellationToken)
    {
        var connection = await RedisConnection.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        try
        {
            var id = (await connection.ExecuteAsync(new Command("CLIENT", "ID"), cancellationToken).ConfigureAwait(false)).Number;
            await connection.ExecuteAsync(new Command("HELLO", 3), cancellationToken).ConfigureAwait(false);
            return new KeyChanges(connection) { ClientId = id };
        }
        catch (InvalidOperationException)
        {
            connection.Dispose();
            return null;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>Makes the server send the messages, for as long as the connection that sends this command is open.</summary>
    public Command TrackingCommand => new("CLIENT", "TRACKING", "on", "REDIRECT", ClientId, "BCAST");

    /// <summary>Like <see cref="TrackingCommand"/>, but without the writes of the connection that sends it.</summary>
    public Command TrackingOthersCommand => new("CLIENT", "TRACKING", "on", "REDIRECT", ClientId, "BCAST", "NOLOOP");

    public long ClientId { get; private init; }

    /// <summary>Whether a message has said that a whole database was emptied or loaded, which names no key.</summary>
    public bool HasSeenFlush { get; private set; }

    /// <summary>Returns the keys that have been written since the last call, in any database.</summary>
    public async Task<List<byte[]>> TakeAsync(CancellationToken cancellationToken)
    {
        // The response to PING follows the messages that were sent before it.
        var keys = new List<byte[]>();
        var reply = await connection.ExecuteAsync(new Command("PING"), cancellationToken).ConfigureAwait(false);
        while (reply.Items is [{ Text: "invalidate" }, var names])
        {
            HasSeenFlush |= names.Items is null;
            keys.AddRange(names.Items?.Select(name => name.Bytes!) ?? []);
            reply = await connection.ReadReplyAsync(cancellationToken).ConfigureAwait(false);
        }

        return keys;
    }

    public void Dispose() => connection.Dispose();
}
