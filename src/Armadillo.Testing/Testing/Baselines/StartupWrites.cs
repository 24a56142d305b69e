using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Baselines;

/// <summary>The lines that the startup of an application adds to the dumps of some servers.</summary>
internal sealed class StartupWrites
{
    /// <summary>A dump waits for the locks of a test, which in turn waits for the startup.</summary>
    private static readonly TimeSpan _dumpTimeout = TimeSpan.FromSeconds(10);

    private readonly TopologyBaseline _baseline;

    /// <summary>The dumps before the startup. That of a server at its baseline is empty, because a reset keeps all of its lines.</summary>
    private readonly Dictionary<Instance, IReadOnlyList<string>> _before;
    private readonly Dictionary<Instance, IReadOnlyList<string>> _added = [];

    private StartupWrites(TopologyBaseline baseline, Dictionary<Instance, IReadOnlyList<string>> before) =>
        (_baseline, _before) = (baseline, before);

    public static async Task<StartupWrites> WatchAsync(TopologyBaseline baseline) =>
        new(baseline, await ReadAsync(baseline, baseline.Topology.Instances, DumpIfChangedAsync).ConfigureAwait(false));

    /// <summary>Ends the watch, and returns whether the startup may have written something.</summary>
    public async Task<bool> EndAsync()
    {
        foreach (var (instance, after) in await ReadAsync(_baseline, _before.Keys, DumpIfChangedAsync).ConfigureAwait(false))
        {
            if (DumpDifference.Subtract(after, _before[instance]).ToList() is [_, ..] added)
            {
                _added[instance] = added;
            }
        }

        _before.Clear();
        return _added.Count > 0;
    }

    /// <summary>Returns whether servers that are at a baseline lack any of the lines. A reset keeps some things, such as queues.</summary>
    public async Task<bool> AreMissingAsync(TopologyBaseline baseline)
    {
        var present = await ReadAsync(baseline, _added.Keys, static (server, token) => server.DumpAsync(token)).ConfigureAwait(false);
        return present.Any(dump => DumpDifference.Subtract(_added[dump.Key], dump.Value).Any());
    }

    private static async Task<IReadOnlyList<string>> DumpIfChangedAsync(ServerBaseline server, CancellationToken cancellationToken) =>
        await server.HasChangedAsync(cancellationToken).ConfigureAwait(false) is false
            ? []
            : await server.DumpAsync(cancellationToken).ConfigureAwait(false);

    /// <summary>Reads the running servers of kits among some instances, and leaves out those that cannot be read.</summary>
    private static async Task<Dictionary<Instance, IReadOnlyList<string>>> ReadAsync(
        TopologyBaseline baseline,
        IEnumerable<Instance> instances,
        Func<ServerBaseline, CancellationToken, Task<IReadOnlyList<string>>> dumpAsync)
    {
        var dumps = new Dictionary<Instance, IReadOnlyList<string>>();
        var running = instances.Where(instance => instance.State == InstanceState.Running).ToList();
        var deadline = Deadline.After(_dumpTimeout * baseline.Topology.TimeoutMultiplier, baseline.Topology.Parts.Services.Time);
        using var limit = deadline.CreateTokenSource(CancellationToken.None);
        foreach (var server in baseline.Captured.Intersect(baseline.KitServers).Where(server => running.Contains(server.Instance)))
        {
            try
            {
                dumps[server.Instance] = await dumpAsync(server, limit.Token).ConfigureAwait(false);
            }
            catch (Exception)
            {
                // The dump tool may not be installed. A crash is reported as such.
            }
        }

        return dumps;
    }
}
