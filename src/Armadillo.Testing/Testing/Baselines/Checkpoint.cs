using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Workspaces;

namespace Armadillo.Testing.Baselines;

/// <summary>
/// The data of the kits' servers at some moment of a test, beside their baseline. It has no copy of the data directories, which would
/// take most of the time, so only the fast path leads back to it.
/// </summary>
/// <param name="topology">The topology.</param>
/// <param name="servers">The captured state of each server.</param>
/// <param name="timeout">The limit for one restore.</param>
internal sealed class Checkpoint(Topology topology, IReadOnlyList<ServerBaseline> servers, TimeSpan timeout) : IDisposable
{
    /// <summary>Saves the present data.</summary>
    /// <param name="topology">The topology.</param>
    /// <param name="servers">A new baseline for each server.</param>
    /// <param name="generation">Tells their files from those of other baselines.</param>
    /// <param name="timeout">The limit for the capture, and for each restore.</param>
    public static async Task<Checkpoint> CaptureAsync(Topology topology, List<ServerBaseline> servers, int generation, TimeSpan timeout)
    {
        foreach (var server in servers)
        {
            server.Generation = generation;
            server.HasOnlyFastPath = true;
            server.BeginCapture();
        }

        using var limit = Deadline.After(timeout, topology.Parts.Services.Time).CreateTokenSource(CancellationToken.None);
        await Task.WhenAll(servers.Select(server => server.CaptureAsync(limit.Token))).ConfigureAwait(false);
        return new Checkpoint(topology, servers, timeout);
    }

    public bool Covers(string server) => servers.Any(captured => captured.Instance.Name == server);

    /// <exception cref="InvalidOperationException">The fast path cannot undo what has happened since.</exception>
    public async Task RestoreAsync(CancellationToken cancellationToken)
    {
        using var limit = Deadline.After(timeout, topology.Parts.Services.Time).CreateTokenSource(cancellationToken);
        var hostedServices = topology.Activity.HostedServices;
        await hostedServices.PauseAsync(limit.Token).ConfigureAwait(false);
        try
        {
            // While one server is restored, a worker may write to another that has been.
            for (var pass = 0; pass < Math.Min(servers.Count, 2); pass++)
            {
                await Task.WhenAll(servers.Select(server => RestoreAsync(server, limit.Token))).ConfigureAwait(false);
            }
        }
        finally
        {
            await hostedServices.ResumeAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    public void Dispose()
    {
        foreach (var server in servers.Where(server => Directory.Exists(server.StorageRoot)))
        {
            FileErrors.Ignore(() => WritableDirectory.Delete(server.StorageRoot));
        }
    }

    private static async Task RestoreAsync(ServerBaseline server, CancellationToken cancellationToken)
    {
        // No application can be restarted in the middle of a test.
        var reason = await server.TryResetAsync(cancellationToken).ConfigureAwait(false) ?? server.TakeRestartReason();
        if (reason is not null)
        {
            throw new InvalidOperationException($"the data of {server.Instance.Name} before it cannot be restored, because {reason}");
        }

        server.TakeNotes();
    }
}
