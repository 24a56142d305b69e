using Armadillo.Testing.Kits;
using Armadillo.Testing.Links;

namespace Armadillo.Testing.Recordings;

/// <summary>
/// Holds the responses of a connection until its client has nothing more to send. A local server may otherwise respond to the first command
/// of a pipeline before the second is written, which looks like a loop. It lives on the loop.
/// </summary>
internal sealed class PipelineHolds(TopologyLinks links)
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(1);

    /// <summary>The held connections, with whether each has brought a request since the last look.</summary>
    private readonly Dictionary<ConnectionTap, bool> _held = [];

    public void OnRequest(ConnectionTap connection)
    {
        if (!_held.TryAdd(connection, false))
        {
            _held[connection] = true;
            return;
        }

        // Clients that block may have exhausted the thread pool.
        connection.ResponseHoldCount++;
        new Thread(() => ReleaseWhenIdle(connection)) { IsBackground = true, Name = "Armadillo pipeline" }.UnsafeStart();
    }

    private void ReleaseWhenIdle(ConnectionTap connection)
    {
        var deadline = Deadline.After(_timeout, TimeProvider.System);
        do
        {
            ClientThreads.WaitUntilIdle(deadline.Remaining);
        }
        while (links.Invoke(() => !TryRelease(connection, deadline)));
    }

    private bool TryRelease(ConnectionTap connection, Deadline deadline)
    {
        if (_held[connection] && !deadline.HasPassed)
        {
            _held[connection] = false;
            return false;
        }

        _held.Remove(connection);
        connection.ResponseHoldCount--;
        if (!connection.IsFrozen)
        {
            connection.Resume();
        }

        return true;
    }
}
