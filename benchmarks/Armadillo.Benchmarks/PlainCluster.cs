using System.Diagnostics;
using Armadillo.Testing;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;

namespace Armadillo.Benchmarks;

/// <summary>
/// Starts a cluster like a script that knows everything in advance: the same programs, arguments and order, each checked every
/// 2 ms with the same conditions. Ports and directories are decided before the clock starts.
/// </summary>
internal sealed class PlainCluster : IDisposable
{
    private readonly TopologyPlan _plan;
    private readonly List<Process> _processes = [];
    private readonly HttpClient _http = LoopbackHttp.CreateClient();
    private readonly IReadOnlyList<Instance> _instances;

    public PlainCluster(TopologyPlan plan)
    {
        _plan = plan;
        _instances = [.. plan.Instances.Select(instance => new Instance(instance))];
    }

    public async Task StartAsync()
    {
        var first = _instances.Where(instance => instance.Plan.Spec.DependsOn.Count == 0).ToList();
        await Task.WhenAll(first.Select(StartAsync));
        foreach (var gate in _plan.Spec.Gates)
        {
            await WaitUntilAsync(gate.Condition, target: null);
        }

        await Task.WhenAll(_instances.Except(first).Select(StartAsync));
        if (_plan.Spec.Readiness is { } readiness)
        {
            await WaitUntilAsync(readiness, target: null);
        }
    }

    public void Dispose()
    {
        foreach (var process in _processes)
        {
            PlainProcess.End(process);
        }

        _http.Dispose();
        _plan.Dispose();
    }

    private async Task StartAsync(Instance instance)
    {
        lock (_processes)
        {
            _processes.Add(PlainProcess.Start(instance.Plan));
        }

        await WaitUntilAsync(instance.Plan.Spec.Readiness, instance);
    }

    private async Task WaitUntilAsync(Condition condition, Instance? target)
    {
        using var probe = condition.CreateProbe(new ConditionContext(target, _instances, _http, TimeProvider.System, static () => { }));
        while (!(await probe.CheckAsync(condition, CancellationToken.None)).IsMet)
        {
            await Task.Delay(2);
        }
    }

    private sealed class Instance(InstancePlan plan) : IInstanceInfo
    {
        public InstancePlan Plan => plan;

        public string Name => plan.Spec.Name;

        public string Role => plan.Spec.Role;

        public Uri? Endpoint => plan.Endpoint;

        public Uri? PeerEndpoint => plan.PeerEndpoint;

        public InstanceLog Log { get; } = new(plan.StandardOutputPath, plan.StandardErrorPath, 10);

        public InstanceDirectories Directories => plan.Allocation.Directories;
    }
}
