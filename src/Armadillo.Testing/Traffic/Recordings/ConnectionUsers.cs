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

    public void Note(ConnectionTap connection, WorkOrigin origin, bool isDuringAction, bool isCommand)
    {
        var use = _uses.GetOrCreateValue(connection);
        use.MayBeOfAction |= isDuringAction && origin != WorkOrigin.Background;
        use.IsLastOfAction = origin == WorkOrigin.Unknown ? use.IsLastOfAction : origin == WorkOrigin.Watched;
        use.HasCommand |= isCommand;
        use.IsTraced |= origin != WorkOrigin.Unknown;
        HasSeenWorker |= origin == WorkOrigin.Background;
    }

    /// <summary>Returns whether a connection has had a request during the action that is not known to be a worker's.</summary>
    public bool MayBeOfAction(ConnectionTap connection) => _uses.TryGetValue(connection, out var use) && use.MayBeOfAction;

    /// <summary>Returns whether the last request of a connection with a known caller was the action's.</summary>
    public bool IsLastOfAction(ConnectionTap connection) => _uses.TryGetValue(connection, out var use) && use.IsLastOfAction;

    /// <summary>Returns whether a connection is known to belong to the usual driver of its server.</summary>
    public bool IsTraced(ConnectionTap connection) => _uses.TryGetValue(connection, out var use) && use.IsTraced;

    /// <summary>Returns whether a connection has had commands, of which the usual driver has traced none.</summary>
    public bool HasOnlyUntracedCommands(ConnectionTap connection) =>
        _uses.TryGetValue(connection, out var use) && use is { HasCommand: true, IsTraced: false };

    private sealed class Use
    {
        public bool MayBeOfAction { get; set; }

        public bool IsLastOfAction { get; set; }

        public bool HasCommand { get; set; }

        public bool IsTraced { get; set; }
    }
}
