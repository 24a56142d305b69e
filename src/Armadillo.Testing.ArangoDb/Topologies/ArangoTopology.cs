using Armadillo.Testing.ArangoDb.Changes;
using Armadillo.Testing.ArangoDb.Databases;
using Armadillo.Testing.ArangoDb.Deployments;
using Armadillo.Testing.ArangoDb.Dumps;
using Armadillo.Testing.ArangoDb.FailurePoints;
using Armadillo.Testing.ArangoDb.Servers;
using Armadillo.Testing.ArangoDb.Topologies;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb;

/// <summary>Base class of all running ArangoDB topologies. Disposing it stops the servers gracefully; servers that it did not start keep running.</summary>
[ExclusiveAccess]
public abstract partial class ArangoTopology : IAsyncDisposable
{
    private readonly ArangoTopologyClient _connection;
    private readonly ServerList _servers;
    private readonly UserSession? _session;

    private protected ArangoTopology(Topology topology, TimeProvider time, ArangoSpec? spec)
    {
        Topology = topology;
        Time = time;
        spec ??= topology.Plan.Spec.Parts.Select(part => part.Source).OfType<ArangoSpec>().FirstOrDefault()
            ?? throw new ArgumentException($"Topology '{topology.Name}' was not started from an ArangoDB spec.", nameof(topology));
        var lease = GetInstances(topology, spec).Select(instance => instance.Plan.Lease).OfType<DatabaseLease>().FirstOrDefault();
        var clients = spec.Clients with { Claims = lease?.Claims };
        _connection = new ArangoTopologyClient(topology, spec.CreateSecrets().GetToken(topology.Workspace.Directory), clients, time);
        _session = spec.RenewToken is { } renewToken ? new UserSession(Token!, renewToken, token => _connection.Token = token, time) : null;
        Spec = spec;
        DefaultDatabase = new DefaultDatabase(spec.Database ?? DatabaseLogin.SystemDatabase, () => GetInstances(topology, spec));
        TestUsers = new TestUsers(this);
        _servers = new ServerList(() => GetInstances(topology, spec), CreateServer);
        TopologyFailurePoints = new TopologyFailurePoints(topology, Servers, spec.GetStartupFailurePoints);
        Changes = new TemporaryChanges(topology);
        topology.CrashReports.AddDetails(_ => TopologyFailurePoints.Describe().Concat(Changes.Describe())
            .Concat(AgencyDumpFiles.StartWritingAfterCrash(spec.Clients, topology, Servers, Token)));

        ArangoServer CreateServer(Instance instance)
        {
            var login = spec.GetLogin(topology.Workspace.Directory);
            var server = new ArangoServer(instance, _connection, spec.Arangod!, login, DefaultDatabase);
            instance.FailurePoints.UseServer(new ServerFailurePoints(server, () => TopologyFailurePoints!));
            return server;
        }
    }

    /// <summary>The topology with its instances, events, crashes and directory.</summary>
    public Topology Topology { get; }

    /// <summary>All servers: agents, then database servers, then coordinators, then those that were added.</summary>
    public IReadOnlyList<ArangoServer> Servers => _servers;

    /// <summary>Sets failure points at requests, and named switches inside the servers in builds that have them.</summary>
    public IFailurePoints FailurePoints => TopologyFailurePoints;

    /// <summary>Kills, suspends and, with <c>AllowLinkFaults</c> of the spec, disconnects servers.</summary>
    public IFaults Faults => Topology.Faults;

    internal TopologyFailurePoints TopologyFailurePoints { get; }

    /// <summary>Null unless a fixture runs the topology, because only then can it be watched.</summary>
    internal AbandonedTransactions? AbandonedTransactions { get; set; }

    internal TemporaryChanges Changes { get; }

    internal DefaultDatabase DefaultDatabase { get; }

    internal TestUsers TestUsers { get; }

    /// <summary>The database of the spec, on all servers to which clients connect now.</summary>
    internal TestDatabase MainDatabase
    {
        get
        {
            List<Instance> servers = [.. GetServersByRole(Spec.EntryPointRole).Select(server => server.Instance)];
            return field?.Servers.SequenceEqual(servers) is true
                ? field
                : field = _connection.CreateDatabase(servers, Spec.GetLogin(Topology.Workspace.Directory));
        }
    }

    /// <summary>All events of the topology.</summary>
    public EventLog Events => Topology.Events;

    /// <summary>
    /// A token (JWT) with superuser rights on every server; <see langword="null"/> without authentication. For a running deployment whose secret is unknown, the
    /// token of the user in its address.
    /// </summary>
    public string? Token => _connection.Token;

    /// <summary>File with <see cref="Token"/>, readable only by its owner; <see langword="null"/> without authentication, with a secret of your own, and for a running deployment.</summary>
    public string? TokenFile => Spec.CreateSecrets().GetTokenPath(Topology.Workspace.Directory) is var file && File.Exists(file) ? file : null;

    /// <summary>The server with this name.</summary>
    /// <exception cref="KeyNotFoundException">There is none; the message lists the names.</exception>
    public ArangoServer this[string name] => Servers.FirstOrDefault(s => s.Name == name)
        ?? throw new KeyNotFoundException($"No server is named '{name}'. There are: {string.Join(", ", Servers.Select(s => s.Name))}.");

    /// <summary>Stops all servers gracefully: coordinators and database servers, then agents. Servers that it did not start keep running.</summary>
    public Task<TopologyStopResult> StopAsync(CancellationToken cancellationToken = default) => Topology.StopAsync(cancellationToken);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Topology.DisposeAsync().ConfigureAwait(false);
        CloseConnections();
        GC.SuppressFinalize(this);
    }

    /// <summary>Closes the connections of this object; the servers keep running.</summary>
    internal void CloseConnections()
    {
        AbandonedTransactions?.Dispose();
        _session?.Dispose();
        _connection.Dispose();
    }

    internal TimeProvider Time { get; }

    /// <summary>Whether others run the servers, and may change them at any time.</summary>
    internal bool IsDeployment => Spec.Arangod?.Address is not null;

    /// <summary>What the reset and waits for an idle system ignore.</summary>
    internal ResetExclusions Exclusions => field ??= new ResetExclusions(Spec.ExcludeFromReset);

    /// <summary>The databases; for the checks after each test.</summary>
    internal DatabaseNames DatabaseNames => field ??= new DatabaseNames(this);

    /// <summary>The spec from which it was started; its Arangod is never null.</summary>
    internal ArangoSpec Spec { get; }

    private protected IReadOnlyList<ArangoServer> GetServersByRole(ArangoRole role) => _servers.FilterByRole(role);

    private protected ArangoServer GetServer(Instance instance) => _servers.GetServer(instance);

    /// <summary>Returns the instances that were started from a spec or added later. A system has others, whose roles may have the same names.</summary>
    private static IEnumerable<Instance> GetInstances(Topology topology, ArangoSpec spec)
    {
        var parts = topology.Plan.Spec.Parts;
        if (parts.Count == 1)
        {
            return topology.Instances;
        }

        return topology.Instances.Where(instance => parts.FirstOrDefault(part => part.Instances.Any(other => other.Name == instance.Name)) is { } part
            ? ReferenceEquals(part.Source, spec)
            : spec.HasNamed(instance));
    }
}
