using System.Net;
using Armadillo.Testing.Links;
using Armadillo.Testing.Network;

namespace Armadillo.Testing.Topologies;

/// <summary>
/// The links that only clients pass. No instance depends on them, so the servers can outlive the test process.
/// </summary>
/// <remarks>
/// A link whose port is in the plan opens at the start, and every client gets its address. Any other opens for the first failure point,
/// and only the clients of the kit find it.
/// <para>They serve only failure points. The plan gives out their addresses if a test class asks for the kit's failure points.</para>
/// </remarks>
internal sealed class ClientLinks(TopologyParts parts) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly List<PortLease> _leases = [];
    private volatile TopologyLinks? _links;
    private bool _isClosed;

    /// <summary>Null until the first one opens, and in a topology with link faults.</summary>
    public TopologyLinks? Links => _links;

    /// <summary>Opens the links whose addresses the plan gives to tests.</summary>
    public void OpenPlanned(IEnumerable<Instance> instances)
    {
        foreach (var instance in instances.Where(instance => instance.Plan.Allocation.HasClientLink))
        {
            Open(instance);
        }
    }

    /// <summary>Opens the link of an instance, unless it has one or cannot have one.</summary>
    public void Open(Instance instance)
    {
        lock (_lock)
        {
            if (_isClosed || parts.Links is not null || !parts.Plan.Spec.CanLinkClients(instance.Plan.Spec))
            {
                return;
            }

            if (_links is null)
            {
                _links = new TopologyLinks([], parts.Services.Time);
                _links.Listen();
            }

            if (_links.Callers.Endpoints.All(endpoint => endpoint.Name != instance.Name))
            {
                _links.Add(CreateEndpoint(instance));
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            _isClosed = true;
        }

        if (_links is not null)
        {
            await _links.DisposeAsync().ConfigureAwait(false);
        }

        _leases.ForEach(lease => lease.Dispose());
        _leases.Clear();
    }

    private LinkEndpoint CreateEndpoint(Instance instance)
    {
        var allocation = instance.Plan.Allocation;
        var port = allocation.ClientPort;
        if (!allocation.HasClientLink)
        {
            _leases.Add(parts.Services.Planner.LeasePort());
            port = _leases[^1].Port;
        }

        var target = new LinkTarget(instance.Name, port, new IPEndPoint(IPAddress.Loopback, allocation.Port))
        {
            IsForTests = true,
            IsObserved = true,
            Protocol = instance.Plan.Spec.CreateProtocol?.Invoke(),
            Certificates = new LinkCertificates(instance.Directories.Data),
        };
        return new LinkEndpoint(instance.Name, [target], () => instance.LastProcess, () => instance.IsLaunching);
    }
}
