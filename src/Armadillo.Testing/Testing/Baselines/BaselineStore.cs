using Armadillo.Testing.Hosts;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Workspaces;
using Microsoft.Extensions.Options;

namespace Armadillo.Testing.Baselines;

/// <summary>Holds the baseline of the current topology of a fixture, and deletes its files even where the logs are kept.</summary>
internal sealed class BaselineStore(IEnumerable<KitBaselines> kits, IOptions<TestOptions> options) : IDisposable
{
    private TopologyBaseline? _current;
    private IDisposable? _startupWatch;

    /// <summary>Whether a kit or a spec asks for a reset.</summary>
    public bool Resets(TopologySpec spec) =>
        kits.Any(kit => kit.AppliesTo(spec)) || spec.Instances.Any(instance =>
            instance.ResetDataDirectory || instance.RestartAfterEachTest || instance.Reset is not null || instance.IsStartedByCallback);

    /// <summary>Returns the baseline of a topology, which may not be captured yet. The caller has the topology to itself.</summary>
    public TopologyBaseline Get(Topology topology)
    {
        if (_current?.Topology != topology)
        {
            Dispose();
            var servers = CreateKitBaselines();
            var others = topology.Instances.Except(servers.Select(server => server.Instance)).ToList();
            servers.AddRange(others.Where(CallbackBaseline.AppliesTo).Select(instance => new CallbackBaseline(topology, instance)));
            var directories = topology.Instances
                .Where(instance => instance.Plan.Spec.ResetDataDirectory && !servers.Exists(server => server.Instance == instance))
                .Select(instance => new DataDirectoryBaseline(topology, instance));
            _current = new TopologyBaseline(topology, [.. servers, .. directories], options.Value, CreateKitBaselines);
            _startupWatch = _current.Startup is { } startup ? HostStartup.Watch(startup) : null;
        }

        return _current;
    }

    public void Dispose()
    {
        Interlocked.Exchange(ref _startupWatch, null)?.Dispose();
        if (_current is not null && ServerBaseline.GetStorageRoot(_current.Topology) is var directory && Directory.Exists(directory))
        {
            FileErrors.Ignore(() => WritableDirectory.Delete(directory));
        }

        _current = null;
    }

    private List<ServerBaseline> CreateKitBaselines() => [.. kits.SelectMany(kit => kit.Create())];
}
