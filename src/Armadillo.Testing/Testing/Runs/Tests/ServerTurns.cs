using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Lets the tests of different topologies take turns on a server that is a part of each, such as a static container. Otherwise one test
/// would reset it under another. Its <see cref="StartedServer.Handle"/> identifies the server.
/// </summary>
/// <param name="queue">The other tests of the run.</param>
/// <param name="test">Identifies the test that takes the turns.</param>
internal sealed class ServerTurns(LeaseQueue queue, object test)
{
    private readonly Lock _lock = new();
    private readonly List<AccessLock> _held = [];

    /// <summary>Waits for the servers of a test bed. Tests of the same test bed do not wait for each other here.</summary>
    /// <param name="request">The test bed.</param>
    /// <param name="canYield">Whether the test can try again when it takes part in a deadlock.</param>
    /// <param name="beforeWait">Leaves what the holder of a turn may be waiting for.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>False when the wait was ended to resolve a deadlock.</returns>
    public async Task<bool> TryEnterAsync(LeaseRequest request, bool canYield, Action beforeWait, CancellationToken cancellationToken)
    {
        foreach (var server in request.TestBed.Topology.Instances.Select(instance => instance.Plan.CallbackServer?.Current))
        {
            if (server?.Handle is null || IsHeld(queue.GetTurn(server.Handle)))
            {
                continue;
            }

            var turn = queue.GetTurn(server.Handle);
            var group = server.Reset is null || request.IsShared || request.TestBed.SharesData ? AccessLock.Sharers : request.TestBed;
            using var wait = new LockWait(test, turn, canYield, cancellationToken);
            var entering = turn.EnterWithGroupAsync(group, wait.Token);
            if (!entering.IsCompleted)
            {
                beforeWait();
            }

            if (!await queue.WatchAsync(wait, entering).ConfigureAwait(false))
            {
                return false;
            }

            lock (_lock)
            {
                _held.Add(turn);
            }
        }

        return true;
    }

    public void LeaveAll()
    {
        lock (_lock)
        {
            foreach (var turn in _held)
            {
                queue.Forget(test, turn);
                turn.Leave();
            }

            _held.Clear();
        }
    }

    private bool IsHeld(AccessLock turn)
    {
        lock (_lock)
        {
            return _held.Contains(turn);
        }
    }
}
