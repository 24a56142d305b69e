using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Postgres.Programs;
using Armadillo.Testing.Postgres.Replication;

namespace Armadillo.Testing.Postgres;

/// <summary>A failover to a replica. Disposing it switches back, so that another failover can follow.</summary>
internal sealed class PostgresFailover(PostgresServer server, PostgresReplica promoted) : IAsyncDisposable
{
    /// <summary>Identifies the primary that was killed. A reset starts another one, and leaves nothing to switch back.</summary>
    private readonly ProcessIdentity? _killed = server.Instance.LastProcess;

    private int _isDisposed;

    public static async Task<IAsyncDisposable> BeginAsync(PostgresServer server, CancellationToken cancellationToken)
    {
        var candidates = ListCandidates(server);
        if (server.Installation is null)
        {
            throw new NotSupportedException(
                $"{server.Instance.Name} runs in a container, whose data cannot be switched back. Kill it and call PromoteAsync instead.");
        }

        await ThrowIfPromotedAsync(candidates, cancellationToken).ConfigureAwait(false);

        // From here on, a cancellation would leave the servers without a primary.
        await server.Instance.KillAsync(CancellationToken.None).ConfigureAwait(false);
        return new PostgresFailover(server, await PromoteFurthestAsync(candidates).ConfigureAwait(false));
    }

    public static List<PostgresReplica> ListCandidates(PostgresServer server)
    {
        var candidates = server.Replicas.Where(replica => replica.Instance.State == InstanceState.Running).ToList();
        if (candidates.Count == 0)
        {
            throw new InvalidOperationException($"A failover of {server.Instance.Name} needs a running replica. Set Replicas in the spec.");
        }

        return candidates;
    }

    public static async Task ThrowIfPromotedAsync(List<PostgresReplica> candidates, CancellationToken cancellationToken)
    {
        var statuses = await ReadStatusesAsync(candidates, cancellationToken).ConfigureAwait(false);
        if (Array.FindIndex(statuses, status => status.IsPromoted) is >= 0 and var index)
        {
            throw new InvalidOperationException($"{candidates[index]} was promoted before. End that failover first.");
        }
    }

    /// <summary>Promotes the replica that has received the most.</summary>
    public static async Task<PostgresReplica> PromoteFurthestAsync(List<PostgresReplica> candidates)
    {
        var statuses = await ReadStatusesAsync(candidates, CancellationToken.None).ConfigureAwait(false);
        var successor = candidates.Zip(statuses).MaxBy(pair => Math.Max(pair.Second.Received, pair.Second.Replayed)).First;
        await successor.PromoteAsync(CancellationToken.None).ConfigureAwait(false);
        return successor;
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 1 || server.Instance.LastProcess != _killed)
        {
            return;
        }

        // The other replicas still follow the old primary, and may have log records that the promoted one never got.
        var replicas = server.Replicas.Where(replica => replica == promoted || IsUp(replica.Instance)).ToList();
        await Task.WhenAll(replicas.Select(replica => replica.Instance).Where(IsUp).Select(replica => replica.StopAsync()))
            .ConfigureAwait(false);
        await MoveDataAsync(promoted.Instance.Directories.Data, server.Instance.Directories.Data).ConfigureAwait(false);
        await server.Instance.StartAsync().ConfigureAwait(false);

        // A replica has no copies of its primary's slots.
        var slots = server.Replicas
            .Select((_, index) => $"SELECT pg_create_physical_replication_slot('{ReplicaNames.GetSlot(index)}', true)");
        await server.SuperuserClient.ExecuteAsync(slots, CancellationToken.None).ConfigureAwait(false);
        await Task.WhenAll(server.Replicas.Select(replica => replica.CopyPrimaryAsync(CancellationToken.None))).ConfigureAwait(false);
        await Task.WhenAll(replicas.Select(replica => replica.Instance.StartAsync())).ConfigureAwait(false);
    }

    private static bool IsUp(Instance instance) => instance.State is InstanceState.Running or InstanceState.Suspended;

    private static Task<ReplicaStatus[]> ReadStatusesAsync(List<PostgresReplica> replicas, CancellationToken cancellationToken) =>
        Task.WhenAll(replicas.Select(replica => ReplicaStatus.ReadAsync(replica.Client, cancellationToken)));

    private static async Task MoveDataAsync(string source, string target)
    {
        // The directory itself stays: a server finds the shared memory of a killed one by its inode.
        var data = new DirectoryInfo(target);
        Array.ForEach(data.GetDirectories(), directory => directory.Delete(recursive: true));
        Array.ForEach(data.GetFiles(), file => file.Delete());
        var entries = Directory.GetFileSystemEntries(source);
        if (OperatingSystem.IsWindows())
        {
            Array.ForEach(entries, entry => Directory.Move(entry, Path.Combine(target, Path.GetFileName(entry))));
            return;
        }

        // With disk faults each server has its own file system. Unlike .NET, mv crosses those and keeps the owner.
        var (exitCode, output) = await CommandRunner.RunAsync("mv", [.. entries, target], CancellationToken.None).ConfigureAwait(false);
        if (exitCode != 0)
        {
            throw new IOException($"The data of the promoted replica could not be moved to {target}: {output}");
        }
    }
}
