using Armadillo.Testing.RabbitMq.Protocol;

namespace Armadillo.Testing.RabbitMq.Leases;

/// <summary>
/// Tells a lease in use from one whose process has ended. The owner holds an exclusive queue, which the server deletes with its
/// connection. A durable queue, declared after it, shows that the owner has got that far.
/// </summary>
internal static class LeaseLock
{
    private const string HeldQueue = "held";
    private const string TakenQueue = "taken";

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
            await connection.DeclareAsync(TakenQueue, isExclusive: false, cancellationToken).ConfigureAwait(false);
            return connection;
        }
        catch
        {
            await connection.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Deletes what belongs to leases that nobody holds any more.</summary>
    public static async Task RemoveAbandonedAsync(Login administrator, ManagementApi api, CancellationToken cancellationToken)
    {
        var virtualHosts = await api.ListAsync(["vhosts"], cancellationToken).ConfigureAwait(false);
        foreach (var name in virtualHosts.Select(LeaseName.FromLockHost).OfType<LeaseName>())
        {
            try
            {
                var queues = await api.ListAsync(["queues", name.LockHost], cancellationToken).ConfigureAwait(false);
                if (queues.ConvertAll(queue => (string?)queue["name"]) is not [TakenQueue])
                {
                    continue;
                }

                // Only taking the lock proves that it is free, and keeps other runs from doing the same.
                var connection = await AmqpConnection.OpenAsync(administrator, name.LockHost, cancellationToken).ConfigureAwait(false);
                await using var closesConnection = connection.ConfigureAwait(false);
                await connection.DeclareAsync(HeldQueue, isExclusive: true, cancellationToken).ConfigureAwait(false);
                await name.DeleteAllAsync(api, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception e) when (e is InvalidOperationException or IOException)
            {
                // Another run holds it or has just deleted it, or it is that of another administrator.
            }
        }
    }
}
