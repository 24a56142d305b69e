using Armadillo.Testing.Baselines;
using Armadillo.Testing.Idle;
using Armadillo.Testing.Links;

namespace Armadillo.Testing.Sweeps;

/// <summary>The time in which one sweep watches the connections. It waits for an idle system, and judges the invariant then.</summary>
internal sealed class WireSession : IAsyncDisposable
{
    /// <summary>An invariant that writes would otherwise be checked forever.</summary>
    private const int MaxChecks = 3;

    /// <summary>Long enough to see a poll that comes once a second.</summary>
    private static readonly TimeSpan _learningTime = TimeSpan.FromMilliseconds(1200);

    private readonly SweepHost _host;
    private readonly TopologyLinks _links;
    private readonly List<string> _gaps = [];
    private int _consumerCount;

    private WireSession(SweepHost host, TopologyLinks links, WireWatch wire) => (_host, _links, Wire) = (host, links, wire);

    public WireWatch Wire { get; }

    /// <summary>Whether the invariant is running. Effects in that time may be its own. Only the loop uses it.</summary>
    public bool IsChecking { get; private set; }

    /// <exception cref="InvalidOperationException">The fixture does not observe its connections.</exception>
    public static async Task<WireSession> BeginAsync(SweepHost host, Func<LinkTarget, bool> needsCaller, bool allowsOvertaking)
    {
        var topology = host.Topology;
        topology.Parts.Use.ThrowIfShared("A sweep");
        if (!topology.Plan.Spec.ObservesConnections || topology.Parts.Links is not { } links)
        {
            throw new InvalidOperationException(
                $"The connections of topology '{topology.Name}' are not observed. {host.AdviceOnObserving}");
        }

        var session = new WireSession(host, links, new WireWatch(links, needsCaller) { AllowsOvertaking = allowsOvertaking });
        foreach (var server in topology.Instances.Where(LacksReset))
        {
            session.AddGap($"the data of {server.Name}, which has no Reset callback, so each run finds what the runs before have left");
        }

        await links.SetGateAsync(session.Wire).ConfigureAwait(false);
        return session;
    }

    /// <summary>Watches the system while it has no work.</summary>
    public async Task LearnHousekeepingAsync()
    {
        // Until the housekeeping is known, its effects would keep the system from being idle.
        await WaitUntilIdleAsync(new SilentProbe()).ConfigureAwait(false);
        Wire.Invoke(() => Wire.Housekeeping.IsLearning = true);
        await Task.Delay(_learningTime, TimeProvider.System, _host.CancellationToken).ConfigureAwait(false);
        Wire.Invoke(() => Wire.Housekeeping.IsLearning = false);
        _consumerCount = Wire.Invoke(() => Wire.Connections.Sum(connection => connection.ConsumerCount));
    }

    public Task WaitUntilIdleAsync() => WaitUntilIdleAsync(new WireProbe(Wire, _consumerCount, _host.Deadlines.Multiplier));

    /// <summary>Checks the invariant on an idle system. It counts as held only if nothing has happened since the system was idle.</summary>
    /// <param name="recoveryTimeout">How long a broken invariant is retried.</param>
    /// <returns>How the invariant is broken; null when it holds.</returns>
    public async Task<Exception?> JudgeAsync(TimeSpan recoveryTimeout)
    {
        for (var checks = 1; ; checks++)
        {
            await WaitUntilIdleAsync().ConfigureAwait(false);
            var effectCount = Wire.Invoke(() => Wire.EffectCount);
            var failure = await _host.WaitForInvariantAsync(recoveryTimeout, CheckAsync).ConfigureAwait(false);
            if (failure is not null || checks == MaxChecks || Wire.Invoke(() => Wire.EffectCount) == effectCount)
            {
                return failure;
            }
        }
    }

    /// <summary>Adds something that the sweep could not see or try.</summary>
    public void AddGap(string text)
    {
        if (!_gaps.Contains(text))
        {
            _gaps.Add(text);
        }
    }

    /// <summary>Notes the traffic that has no link. Pooled connections stay open, so a look after an action finds them.</summary>
    public void FindBypasses(IEnumerable<Instance> applications) => Bypasses.Find(_host.Topology, _links, applications).ForEach(AddGap);

    public List<string> ListGaps() => [.. _gaps];

    public async ValueTask DisposeAsync() => await _links.SetGateAsync(null).ConfigureAwait(false);

    private static bool LacksReset(Instance server) => server.Plan.Spec.IsStartedByCallback && !CallbackBaseline.AppliesTo(server);

    private async Task<Exception?> CheckAsync()
    {
        Wire.Invoke(() => IsChecking = true);
        var failure = await _host.CheckInvariantAsync().ConfigureAwait(false);
        Wire.Invoke(() => IsChecking = false);
        return failure;
    }

    private async Task WaitUntilIdleAsync(ActivityProbe probe)
    {
        try
        {
            var source = new WatchedProbe("the connections", Instance: null, probe);
            await _host.Topology.Activity.WaitAsync(timeout: null, [source], _host.CancellationToken).ConfigureAwait(false);
        }
        catch (WaitTimeoutException e)
        {
            // A message that is redelivered forever, or a transaction that stays open, may be the very defect that the invariant finds.
            AddGap($"what happened after a wait had ended ({_host.Step}): {e.Message}");
        }
    }

    private sealed class SilentProbe : ActivityProbe
    {
        public override Task ReadAsync(ActivitySample sample, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
