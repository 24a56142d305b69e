using Armadillo.Testing.Links;

namespace Armadillo.Testing.Recordings;

/// <summary>The requests that belong in a recording.</summary>
/// <param name="Targets">The ports of the recorded servers.</param>
/// <param name="Database">The recorded database; null for all.</param>
internal sealed record RecordingScope(IReadOnlyList<LinkTarget> Targets, string? Database)
{
    /// <summary>Returns whether no other test is using the servers at the moment.</summary>
    public required Func<bool> HasOneUser { get; init; }

    /// <summary>The names of the instances that are no applications.</summary>
    public required IReadOnlySet<string> Servers { get; init; }

    /// <summary>The names of the servers to which other servers may connect, as replicas and connection poolers do.</summary>
    public required IReadOnlySet<string> ServersWithPeers { get; init; }

    /// <summary>The ports of the links to the other servers that may stand for a recorded one, such as its connection pooler.</summary>
    public required IReadOnlySet<int> RelatedPorts { get; init; }

    /// <summary>Whether an application runs in the test process.</summary>
    public required bool HasApplication { get; init; }

    /// <summary>Whether an application runs in another process.</summary>
    public required bool HasApplicationInstance { get; init; }

    /// <summary>
    /// Returns whether a connection only serves another server. What a connection pooler forwards counts unless the pooler is recorded too.
    /// </summary>
    public bool IsInternal(ConnectionTap connection)
    {
        if (connection.Caller is not { IsInstance: true } caller || !Servers.Contains(caller.Name))
        {
            return false;
        }

        var isReplication = connection.UnreadableReason is not null;
        return isReplication || Targets.Any(target => target.Server == caller.Name);
    }
}
