using System.Runtime.CompilerServices;
using Armadillo.Testing.CallSites;
using Armadillo.Testing.Links;

namespace Armadillo.Testing.Recordings;

/// <summary>Remembers who has used each connection of a recording. It lives on the loop.</summary>
internal sealed class ConnectionUsers
{
    private readonly ConditionalWeakTable<ConnectionTap, Use> _uses = [];

    /// <summary>Whether a worker has sent anything, including what concerns only its connection.</summary>
    public bool HasSeenWorker { get; private set; }

    /// <summary>Runs while the request of a worker is on the link, so that the worker cannot have returned its connection yet.</summary>
    public Action? OnWorkerRequest { get; set; }

    public void Note(ConnectionTap connection, WorkOrigin origin, bool isDuringAction)
    {
        var use = _uses.GetOrCreateValue(connection);
        use.MayBeOfAction |= isDuringAction && origin != WorkOrigin.Background;
        use.IsTraced |= origin != WorkOrigin.Unknown;

        // Drivers do not trace every commit of the action. After its end, anybody may have taken the connection from the pool.
        if (origin != WorkOrigin.Unknown || !isDuringAction)
        {
            use.IsLastOfAction = origin == WorkOrigin.Watched;
        }

        if (origin == WorkOrigin.Background)
        {
            HasSeenWorker = true;
            OnWorkerRequest?.Invoke();
        }
    }

    /// <summary>Returns whether a connection has had a request during the action that is not known to be a worker's.</summary>
    public bool MayBeOfAction(ConnectionTap connection) => _uses.TryGetValue(connection, out var use) && use.MayBeOfAction;

    /// <summary>Returns whether a connection has had requests, of which the last is not known to be the action's.</summary>
    public bool MayBeOfWorker(ConnectionTap connection) => _uses.TryGetValue(connection, out var use) && !use.IsLastOfAction;

    /// <summary>Returns whether a connection is known to belong to the usual driver of its server.</summary>
    public bool IsTraced(ConnectionTap connection) => _uses.TryGetValue(connection, out var use) && use.IsTraced;

    private sealed class Use
    {
        public bool MayBeOfAction { get; set; }

        public bool IsLastOfAction { get; set; }

        public bool IsTraced { get; set; }
    }
}
