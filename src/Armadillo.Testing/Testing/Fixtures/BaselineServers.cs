using System.ComponentModel;

namespace Armadillo.Testing.Fixtures;

/// <summary>The running servers of a fixture, as <see cref="TopologyFixture{TSpec}.BaselineApplication"/> receives them.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class BaselineServers
{
    private const string ConnectionStringKey = "connectionString";

    private readonly bool _isSystem;

    internal BaselineServers(Topology topology, bool isSystem) => (Topology, _isSystem) = (topology, isSystem);

    /// <summary>The running topology.</summary>
    public Topology Topology { get; }

    /// <summary>The connection string of the fixture's server. In a system, use <c>servers["db"].Access["connectionString"]</c>.</summary>
    /// <exception cref="InvalidOperationException">No server has a connection string, or several servers of a system have one.</exception>
    public string ConnectionString
    {
        get
        {
            // Replicas and poolers depend on the server whose connection string the fixture offers.
            var servers = Topology.Instances.Where(instance => instance.Access.ContainsKey(ConnectionStringKey)).ToList();
            var candidates = servers.Except(Dependents.Find(Topology, servers)).Select(server => server.Access[ConnectionStringKey]);
            if (candidates.Distinct().ToList() is [var first, .. var others] && (!_isSystem || others.Count == 0))
            {
                return first;
            }

            var names = string.Join(", ", Topology.Instances.Select(instance => instance.Name));
            throw new InvalidOperationException($"'{Topology.Name}' has no single connection string. "
                + $"Name a server and one of its values, as in servers[\"db\"].Access[\"{ConnectionStringKey}\"]. The servers: {names}.");
        }
    }

    /// <summary>Gets the server with the given name.</summary>
    /// <exception cref="KeyNotFoundException">There is no such server; the message lists the names.</exception>
    public Instance this[string name] => Topology[name];
}
