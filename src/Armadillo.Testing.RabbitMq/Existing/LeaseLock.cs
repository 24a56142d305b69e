using Armadillo.Testing.RabbitMq.Protocol;

namespace Armadillo.Testing.RabbitMq.Existing;

/// <summary>
/// Tells a lease in use from one whose process has ended. The owner holds an exclusive queue, which the server deletes with its
/// connection. A message in a durable queue, published after it, shows that the owner has got that far. It also tells the original from
/// an import of the server's definitions, which has the same names and marks but no messages.
/// </summary>
internal static class LeaseLock
{
    private const string HeldQueue = "held";
    private const string CreatedQueue = "created";

    /// <summary>Of versions whose marks were also valid on copies.</summary>
    private const string ReleasedQueue = "taken";

    /// <summary>The content header of an empty, persistent message.</summary>
    private static readonly byte[] _persistentHeader = [0, 60, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0x10, 0, 2];

    /// <summary>Creates the lock of a new lease.</summary>
    /// <returns>The connection that holds it.</returns>
    public static async Task<AmqpConnection> TakeAsync(
        LeaseName name, Login administrator, ManagementApi api, CancellationToken cancellationToken)
    {
        await name.TryCreateVirtualHostAsync(api, name.LockHost, cancellationToken).ConfigureAwait(false);
        await api.GrantAllAsync(name.LockHost, administrator.User, cancellationToken).ConfigureAwait(false);
        var connection = await AmqpConnection.OpenAsync(administrator, name.LockHost, cancellationToken).ConfigureAwait(false);
        try
        {
            await connection.DeclareAsync(HeldQueue, isExclusive: true, cancellationToken).ConfigureAwait(false);
            await connection.DeclareAsync(CreatedQueue, isExclusive: false, cancellationToken).ConfigureAwait(false);
            await connection.PublishAsync([new("", CreatedQueue, _persistentHeader, [])], cancellationToken).ConfigureAwait(false);
            return connection;
        }
        catch
        {
            await connection.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Keeps other runs from a name. The server checks that a name is free and creates the object in two steps, so two runs could both
    /// succeed. Each declares its claim before it looks for those of others, so at most one finds none.
    /// </summary>
    public static async Task<bool> TryClaimAsync(
        LeaseName lease, AmqpConnection connection, string name, ManagementApi api, CancellationToken cancellationToken)
    {
        var claim = $"claim-{LeaseName.Hash(name)}";
        await connection.DeclareAsync(claim, isExclusive: true, cancellationToken).ConfigureAwait(false);
        var virtualHosts = await api.ListAsync(["vhosts"], cancellationToken).ConfigureAwait(false);
        foreach (var other in virtualHosts.Select(LeaseName.FromLockHost).OfType<LeaseName>().Where(other => other != lease))
        {
            try
            {
                if ((await ListQueuesAsync(other, api, cancellationToken).ConfigureAwait(false)).Contains(claim))
                {
                    return false;
                }
            }
            catch (InvalidOperationException)
            {
                // That lease has just ended.
            }
        }

        return true;
    }

    /// <summary>Deletes what belongs to leases that nobody holds any more.</summary>
    /// <returns>Notes about what looks abandoned but stays.</returns>
    public static async Task<List<string>> RemoveAbandonedAsync(Login administrator, ManagementApi api, CancellationToken cancellationToken)
    {
        var notes = new List<string>();
        var virtualHosts = await api.ListAsync(["vhosts"], cancellationToken).ConfigureAwait(false);
        foreach (var name in virtualHosts.Select(LeaseName.FromLockHost).OfType<LeaseName>())
        {
            try
            {
                if (await ListQueuesAsync(name, api, cancellationToken).ConfigureAwait(false) is not [CreatedQueue or ReleasedQueue])
                {
                    continue;
                }

                // Only taking the lock proves that it is free, and keeps other runs from doing the same.
                var connection = await AmqpConnection.OpenAsync(administrator, name.LockHost, cancellationToken).ConfigureAwait(false);
                await using var closesConnection = connection.ConfigureAwait(false);
                await connection.DeclareAsync(HeldQueue, isExclusive: true, cancellationToken).ConfigureAwait(false);
                if ((await connection.CountAsync(CreatedQueue, cancellationToken).ConfigureAwait(false)).Messages == 0)
                {
                    notes.Add($"the virtual hosts and users with the mark {name.Text} stay as they are, because this library cannot "
                        + "prove that it created them");
                    continue;
                }

                notes.AddRange(await name.DeleteAllAsync(api, cancellationToken).ConfigureAwait(false));
            }
            catch (Exception e) when (e is InvalidOperationException or IOException)
            {
                // Another run holds it or has just deleted it, or it is that of another administrator.
            }
        }

        return notes;
    }

    private static async Task<List<string?>> ListQueuesAsync(LeaseName name, ManagementApi api, CancellationToken cancellationToken) =>
        (await api.ListAsync(["queues", name.LockHost], cancellationToken).ConfigureAwait(false)).ConvertAll(item => (string?)item["name"]);
}
