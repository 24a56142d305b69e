using Armadillo.Testing.Links;

namespace Armadillo.Testing.Sweeps;

/// <summary>Tells who talks to whom on a connection.</summary>
internal sealed class WireClients
{
    public const string Tests = "the test";

    private readonly SweptServers _servers;
    private readonly string? _swept;
    private readonly HashSet<string> _applications = [];

    /// <summary>For each server that other servers use or copy, one name for all of those.</summary>
    private readonly Dictionary<string, string> _groups = [];

    /// <summary>The name of the server behind each port of a link. Only the loop uses it.</summary>
    private readonly Dictionary<int, string> _serversByPort = [];

    /// <param name="servers">The servers.</param>
    /// <param name="swept">The application that crashes or loses responses; null for the test process.</param>
    public WireClients(SweptServers servers, Instance? swept)
    {
        _servers = servers;
        _swept = swept is null ? null : servers.GetName(swept);
        foreach (var topology in servers.Topologies)
        {
            AddInstances(topology);
        }
    }

    /// <summary>The name of the swept application in reports.</summary>
    public string Subject => _swept ?? NameOfTestProcess ?? Tests;

    /// <summary>The application in the test process, if it sends all requests of that process.</summary>
    public string? NameOfTestProcess { get; init; }

    /// <summary>The name of whoever calls the swept application. In a suite, that is a copy of the test's request.</summary>
    public string ActionCaller => NameOfTestProcess is null ? Tests : "the caller";

    /// <summary>A connection pooler has the address of its server, and is no application.</summary>
    public static bool IsApplication(Topology topology, Instance instance) => Dependents.IsPureClient(topology, instance);

    /// <summary>Returns the same name for servers that may hold the same data.</summary>
    public string GetGroup(string server) => _groups.GetValueOrDefault(server, server);

    /// <summary>Returns the name that the server behind a port has in the sweep.</summary>
    public string GetServer(LinkTarget target)
    {
        if (!_serversByPort.TryGetValue(target.Port, out var name))
        {
            name = _serversByPort[target.Port] = _servers.GetName(_servers.GetTopology(target), target.Server);
        }

        return name;
    }

    /// <summary>Looking up a caller takes time, so it is done only where the port does not tell enough.</summary>
    public bool NeedsCaller(LinkTarget target) => _swept is not null || (!target.IsForTests && _groups.ContainsKey(GetServer(target)));

    /// <summary>A caller that cannot be identified, as in a container or without /proc, may be the application.</summary>
    public bool IsSwept(ConnectionTap connection)
    {
        if (_swept is null)
        {
            return connection.Target.IsForTests;
        }

        if (FindCallingInstance(connection) is { } caller)
        {
            return caller == _swept;
        }

        return !connection.Target.IsForTests && GetServer(connection.Target) != _swept;
    }

    public string GetCaller(ConnectionTap connection)
    {
        if (IsSwept(connection))
        {
            return Subject;
        }

        if (FindCallingInstance(connection) is { } caller)
        {
            return caller;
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
        if (FindCallingInstance(connection) is { } caller && caller != _swept && _groups.ContainsKey(caller))
        {
            return RequestRoute.Internal;
        }

        if (_applications.Contains(GetServer(target)))
        {
            return target.IsForTests ? RequestRoute.Entry : RequestRoute.Service;
        }

        return target.Protocol is null ? RequestRoute.Stub : RequestRoute.Store;
    }

    private string? FindCallingInstance(ConnectionTap connection) =>
        connection.Caller is { IsInstance: true } caller ? _servers.GetName(_servers.GetTopology(connection.Target), caller.Name) : null;

    private void AddInstances(Topology topology)
    {
        var applications = topology.Instances.Where(instance => IsApplication(topology, instance)).ToList();
        _applications.UnionWith(applications.Select(_servers.GetName));

        // Replicas and connection poolers are clients too.
        var servers = topology.Instances.Except(applications).Where(instance => !instance.Plan.Spec.IsStartedByCallback).ToList();
        foreach (var server in servers)
        {
            if (servers.Exists(other => other != server && Dependents.AreRelated(topology, server, other)))
            {
                var first = servers.Find(other => other == server || Dependents.AreRelated(topology, server, other))!;
                _groups[_servers.GetName(server)] = _servers.GetName(first);
            }
        }
    }
}
