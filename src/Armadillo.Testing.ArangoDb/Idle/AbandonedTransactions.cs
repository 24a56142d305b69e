using System.Collections.Concurrent;
using Armadillo.Testing.ArangoDb.Data;

namespace Armadillo.Testing.ArangoDb.Idle;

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

    public AbandonedTransactions(Topology topology, IReadOnlyList<ArangoServer> servers, ArangoRole entryPointRole) =>
        _subscription = topology.Events.Subscribe(lifecycleEvent =>
        {
            if (lifecycleEvent is InstanceExited && topology.State == TopologyState.Running
                && servers.All(server => server.Name != lifecycleEvent.Instance))
            {
                _ = NoteOpenAsync([.. servers.Where(server => server.Role == entryPointRole && server.State == InstanceState.Running)]);
            }
        });

    public bool Contains(string id) => _suspects.TryGetValue(id, out var deadline) && deadline.HasPassed;

    public void Dispose() => _subscription.Dispose();

    private async Task NoteOpenAsync(List<ArangoServer> servers)
    {
        var deadline = Deadline.After(_gracePeriod, TimeProvider.System);
        using var timeout = new CancellationTokenSource(_listTimeout);
        try
        {
            foreach (var server in servers)
            {
                foreach (var id in await new OpenTransactions(server).ListAsync(timeout.Token).ConfigureAwait(false))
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
