using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.ArangoDb.FailurePoints;

/// <summary>A point of a fixture or of a class's set-up, which the core turns on for each of their tests.</summary>
internal sealed class HeldFailurePoint(TopologyFailurePoints points, FailurePoint point) : IHeldFailurePoint
{
    /// <summary>The servers on which it was still set when the set-up ended; null before that.</summary>
    private List<ArangoServer>? _servers;

    public async Task<bool> ConfirmAsync(CancellationToken cancellationToken)
    {
        // A point that is turned off for a test cannot be found on its servers.
        if (_servers is null && !point.IsCleared)
        {
            var servers = new List<ArangoServer>();
            foreach (var server in point.Servers)
            {
                if (server.State == InstanceState.Suspended || (server.State == InstanceState.Running
                    && (await points.ListAsync(server, cancellationToken).ConfigureAwait(false)).Contains(point.Name)))
                {
                    servers.Add(server);
                }
            }

            _servers = servers;
        }

        return _servers is not [];
    }

    public Task TurnOnAsync(CancellationToken cancellationToken) =>
        points.SetAgainAsync(point, _servers ?? point.Servers, cancellationToken);

    public Task TurnOffAsync(CancellationToken cancellationToken) =>
        point.IsCleared ? Task.CompletedTask : points.ClearOnServersAsync(point, cancellationToken);
}
