using Armadillo.Testing.Links;

namespace Armadillo.Testing.Sweeps;

/// <summary>Tells who talks to whom on a connection.</summary>
internal sealed class WireClients
{
    public const string Tests = "the test";

    private readonly string? _swept;
    private readonly HashSet<string> _applications;

    /// <summary>For each server that other servers use or copy, one name for all of those.</summary>
    private readonly Dictionary<string, string> _groups = [];

    /// <param name="topology">The topology.</param>
    /// <param name="swept">The application that crashes or loses responses; null for the test process.</param>
    public WireClients(Topology topology, Instance? swept)
    {
        _swept = swept?.Name;
        _applications = [.. topology.Instances.Where(instance => IsApplication(topology, instance)).Select(instance => instance.Name)];

        // Replicas and connection poolers are clients too.
        var servers = topology.Instances
            .Where(instance => !_applications.Contains(instance.Name) && !instance.Plan.Spec.IsStartedByCallback).ToList();
        foreach (var server in servers)
        {
            if (servers.Exists(other => other != server && AreRelated(topology, server, other)))
            {
                _groups[server.Name] = servers.Find(other => other == server || AreRelated(topology, server, other))!.Name;
            }
        }
    }

    /// <summary>The name of the swept application in reports.</summary>
    public string Subject => _swept ?? Tests;

    /// <summary>A connection pooler has the address of its server, and is no application.</summary>
    public static bool IsApplication(Topology topology, Instance instance) =>
        instance.Plan.Spec.CreateProtocol is null && Dependents.IsApplication(topology, instance);

    /// <summary>Returns the same name for servers that may hold the same data.</summary>
    public string GetGroup(string server) => _groups.GetValueOrDefault(server, server);

    /// <summary>Looking up a caller takes time, so it is done only where the port does not tell enough.</summary>
    public bool NeedsCaller(LinkTarget target) => _swept is not null || (!target.IsForTests && _groups.ContainsKey(target.Server));

    /// <summary>A caller that cannot be identified, as in a container or without /proc, may be the application.</summary>
    public bool IsSwept(ConnectionTap connection)
    {
        if (_swept is null)
        {
            return connection.Target.IsForTests;
        }

        if (connection.Caller is { IsInstance: true } caller)
        {
            return caller.Name == _swept;
        }

        return !connection.Target.IsForTests && connection.Target.Server != _swept;
    }

    public string GetCaller(ConnectionTap connection)
    {
        if (IsSwept(connection))
        {
            return Subject;
        }

        if (connection.Caller is { IsInstance: true } caller)
        {
            return caller.Name;
        }

        if (connection.Target.IsForTests)
        {
            return Tests;
        }

        return _applications.Count == 1 ? _applications.First() : "an application";
    }

    public RequestRoute GetRoute(ConnectionTap connection)
    {
        var target = connection.Target;
        if (connection.Caller is { IsInstance: true } caller && caller.Name != _swept && _groups.ContainsKey(caller.Name))
        {
            return RequestRoute.Internal;
        }

        if (_applications.Contains(target.Server))
        {
            return target.IsForTests ? RequestRoute.Entry : RequestRoute.Service;
        }

        return target.Protocol is null ? RequestRoute.Stub : RequestRoute.Store;
    }

    private static bool AreRelated(Topology topology, Instance one, Instance other) => one.Plan.Spec.Scheme == other.Plan.Spec.Scheme
        || topology.GetUsersOf(one).Contains(other) || topology.GetUsersOf(other).Contains(one);
}
