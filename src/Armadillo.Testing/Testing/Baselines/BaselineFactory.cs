using System.Collections.Concurrent;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.Baselines;

/// <summary>Creates the baselines of the servers of one topology. A server can have several, which must know of each other.</summary>
internal sealed class BaselineFactory(Topology topology, IEnumerable<KitBaselines> kits, TestOptions options)
{
    /// <summary>How often each server has taken the slow path, and how often it had when each baseline last matched it.</summary>
    private readonly Dictionary<Instance, int> _restoreCounts = [];
    private readonly Dictionary<ServerBaseline, int> _knownRestoreCounts = [];
    private readonly ConcurrentDictionary<Instance, ConcurrentDictionary<string, CounterMark>> _counterMarks = [];
    private int _generation;

    public Topology Topology => topology;

    public TestOptions Options => options;

    /// <summary>The instances that were running when a reset began which has not ended. After a crash, the next one starts them.</summary>
    public IReadOnlyCollection<Instance> InstancesOfUnfinishedReset { get; set; } = [];

    /// <summary>Returns a number that tells the files of a new baseline from those of all others.</summary>
    public int TakeGeneration() => Interlocked.Increment(ref _generation);

    public List<ServerBaseline> CreateForKitServers()
    {
        List<ServerBaseline> servers = [.. kits.SelectMany(kit => kit.Create())];
        servers.ForEach(server => server.RestoresRowOrder = options.RestoreRowOrder);
        if (options is { AdvanceSequences: true, HasOwnApplication: true })
        {
            foreach (var server in servers)
            {
                var marks = _counterMarks.GetOrAdd(server.Instance, static _ => []);
                server.AdvancingCounters = new AdvancingCounters(marks, () => GetCounterReset(server));
            }
        }

        return servers;
    }

    public List<ServerBaseline> CreateForAllServers()
    {
        var servers = CreateForKitServers();
        foreach (var instance in topology.Instances.Except(servers.ConvertAll(server => server.Instance)))
        {
            if (CallbackBaseline.AppliesTo(instance))
            {
                servers.Add(new CallbackBaseline(topology, instance));
            }
            else if (instance.Plan.Spec.ResetDataDirectory)
            {
                servers.Add(new DataDirectoryBaseline(topology, instance));
            }
        }

        return servers;
    }

    public void NoteCaptured(ServerBaseline server) => _knownRestoreCounts[server] = _restoreCounts.GetValueOrDefault(server.Instance);

    public void NoteRestored(ServerBaseline server)
    {
        _restoreCounts[server.Instance] = _restoreCounts.GetValueOrDefault(server.Instance) + 1;
        NoteCaptured(server);
    }

    /// <summary>
    /// Returns whether another baseline has replaced the server's files. The fast path may follow the server's log, and its position would
    /// then lie in a history that no longer exists.
    /// </summary>
    public bool WasRestoredByAnother(ServerBaseline server) =>
        _knownRestoreCounts.TryGetValue(server, out var count) && count != _restoreCounts.GetValueOrDefault(server.Instance);

    /// <summary>Returns the tables of a server that the resets to any of its baselines have reordered since its last slow reset.</summary>
    public List<string> FindReorderedTables(Instance instance)
    {
        var baselines = _knownRestoreCounts.Keys.Where(server => server.Instance == instance && !WasRestoredByAnother(server));
        return [.. baselines.SelectMany(server => server.ReorderedTables).Distinct().Order(StringComparer.Ordinal)];
    }

    public void Forget(ServerBaseline server) => _knownRestoreCounts.Remove(server);

    private CounterReset GetCounterReset(ServerBaseline server) => server switch
    {
        { HasOnlyFastPath: true } => CounterReset.Checkpoint,
        { PrecedesSeed: true } => CounterReset.NextSeed,
        _ when topology.Parts.Use.IsResetBySweep => CounterReset.NextRunOfSweep,
        _ => CounterReset.NextTest,
    };
}
