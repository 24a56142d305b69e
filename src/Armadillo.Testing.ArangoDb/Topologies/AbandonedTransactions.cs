using System.Collections.Concurrent;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Topologies;

/// <summary>
/// Finds the stream transactions that an application has left behind, which stay open for a minute. The server does not say whose a
/// transaction is, so these are the ones that were open when an application exited, and that nobody has ended soon afterwards.
/// </summary>
internal sealed class AbandonedTransactions : IDisposable
{
    /// <summary>The time that another client has to end its transaction.</summary>
    private static readonly TimeSpan _gracePeriod = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan _listTimeout = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, Deadline> _suspects = [];
    private readonly IDisposable _subscription;

    /// <param name="arango">The servers.</param>
    /// <param name="listAsync">Lists the open transactions of a server.</param>
    public AbandonedTransactions(ArangoTopology arango, Func<ArangoServer, CancellationToken, Task<List<string>>> listAsync) =>
        _subscription = arango.Events.Subscribe(lifecycleEvent =>
        {
            if (lifecycleEvent is InstanceExited && arango.Topology.State == TopologyState.Running
                && arango.Servers.All(server => server.Name != lifecycleEvent.Instance))
            {
                var entryPoints = arango.Servers.Where(server => server.Role == arango.Spec.EntryPointRole);
                _ = NoteOpenAsync([.. entryPoints.Where(server => server.State == InstanceState.Running)], listAsync);
            }
        });

    public bool Contains(string id) => _suspects.TryGetValue(id, out var deadline) && deadline.HasPassed;

    public void Dispose() => _subscription.Dispose();

    private async Task NoteOpenAsync(List<ArangoServer> servers, Func<ArangoServer, CancellationToken, Task<List<string>>> listAsync)
    {
        var deadline = Deadline.After(_gracePeriod, TimeProvider.System);
        using var timeout = new CancellationTokenSource(_listTimeout, Deadline.GetClock(TimeProvider.System));
        try
        {
            foreach (var server in servers)
            {
                foreach (var id in await listAsync(server, timeout.Token).ConfigureAwait(false))
                {
                    _suspects.TryAdd(id, deadline);
                }
            }
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The server is stopping or broken. A wait then takes these transactions for work, and names them.
        }
    }
}
