using System.Globalization;
using Armadillo.Testing.Events;

namespace Armadillo.Testing.TestBeds;

/// <summary>Writes a line for each change of a state, each condition that is met and each important log line.</summary>
internal sealed class ProgressWriter(Action<string> write) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly List<IDisposable> _subscriptions = [];
    private readonly HashSet<Instance> _watchedInstances = [];
    private Topology? _watchedTopology;

    public bool IsDisposed { get; private set; }

    /// <summary>Writes about this topology from now on, and no longer about the one that it replaces. Does nothing when it already does.</summary>
    public void Watch(Topology topology)
    {
        List<IDisposable> previousSubscriptions;
        lock (_lock)
        {
            if (IsDisposed || _watchedTopology == topology)
            {
                return;
            }

            previousSubscriptions = [.. _subscriptions];
            _subscriptions.Clear();
            _watchedInstances.Clear();
            _watchedTopology = topology;
            _subscriptions.Add(topology.Events.Subscribe(e => Write(topology, e)));
        }

        previousSubscriptions.ForEach(subscription => subscription.Dispose());
        WatchNewLogs(topology);
    }

    public void Write(string text) => write(text);

    /// <summary>Also watches the logs of instances that were added since the last call.</summary>
    private void WatchNewLogs(Topology topology)
    {
        lock (_lock)
        {
            if (!IsDisposed)
            {
                foreach (var instance in topology.Instances.Where(_watchedInstances.Add))
                {
                    _subscriptions.Add(instance.Log.Subscribe(line =>
                    {
                        if (instance.Parts.IsImportant(line))
                        {
                            write($"[{topology.Name}] {instance.Name} | {topology.Parts.Secrets.ApplyWithNewFiles(line.Text)}");
                        }
                    }));
                }
            }
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            IsDisposed = true;
        }

        _subscriptions.ForEach(s => s.Dispose());
    }

    private void Write(Topology topology, LifecycleEvent e)
    {
        if (e is InstanceStateChanged { To: nameof(InstanceState.Starting) })
        {
            WatchNewLogs(topology);
        }

        if (e is not (TopologyStateChanged or InstanceStateChanged or InstanceCrashed or ConditionMet { Instance: null } or FaultChanged or InstanceRetried or HealthChanged or Note))
        {
            return;
        }

        var address = e is InstanceStateChanged { To: nameof(InstanceState.Running) } ? $" at {topology[e.Instance!].Endpoint?.Authority}" : "";
        var description = topology.Parts.Secrets.ApplyWithNewFiles(e.Describe());
        write(string.Create(
            CultureInfo.InvariantCulture,
            $"[{topology.Name}] {e.Elapsed.TotalSeconds,7:0.000} s  {e.Instance ?? "",-14} {description}{address}"));
    }
}

/// <summary>Drops lines that come after the test has ended: its output is closed then.</summary>
internal sealed class TestOutputWriter(Action<string> writeLine)
{
    private readonly Lock _writeLock = new();
    private bool _closed;

    public void Write(string line)
    {
        lock (_writeLock)
        {
            try
            {
                if (!_closed)
                {
                    writeLine(line);
                }
            }
            catch (Exception e) when (e is InvalidOperationException)
            {
                _closed = true;
            }
        }
    }
}
