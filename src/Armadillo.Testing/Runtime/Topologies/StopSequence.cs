using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Instances;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Sanitizers;
using Armadillo.Testing.Specs;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Topologies;

/// <summary>Stops the instances of a topology, dependents first, and removes what it leaves. Continues after an error and reports all errors together.</summary>
internal sealed class StopSequence(TopologyParts parts)
{
    private static readonly TimeSpan _collectTimeout = TimeSpan.FromSeconds(10);

    private readonly Problems _problems = new();
    private readonly List<InstanceStopResult> _stops = [];

    private TopologySpec Spec => parts.Plan.Spec with { Instances = [.. parts.Instances.Select(instance => instance.Plan.Spec)] };

    private TimeSpan StopTimeout => Spec.StopTimeout * parts.SlowestInstanceMultiplier;

    /// <summary>Stops all instances, gracefully unless their shutdown is of no use.</summary>
    public async Task<TopologyStopResult> RunAsync(CancellationToken cancellationToken)
    {
        using var activity = Telemetry.TraceTopologyStop(parts.Name);
        var startTimestamp = parts.Services.Time.GetTimestamp();
        parts.SetState(TopologyState.Stopping);

        // No test uses it any more.
        parts.Use.IsShared = false;
        await parts.Monitors.StopAsync(_problems).ConfigureAwait(false);

        // A graceful stop may need the other instances, so none may be cut off, and it may need to write.
        await _problems.TryAsync(() => Task.FromResult(parts.Faults.DiscardLinkFaultsExcept([]))).ConfigureAwait(false);
        await _problems.TryAsync(parts.Disks.FreeAllAsync).ConfigureAwait(false);
        await CollectDiagnosticsAsync(cancellationToken).ConfigureAwait(false);
        using var limit = parts.Deadlines.After(StopTimeout).CreateTokenSource(cancellationToken);
        try
        {
            var tasks = new Dictionary<string, Task>(StringComparer.Ordinal);
            foreach (var instance in parts.Instances)
            {
                _ = StopAfterDependentsAsync(instance, tasks, limit.Token);
            }

            await Task.WhenAll(tasks.Values).ConfigureAwait(false);
        }
        finally
        {
            // Cancelled or not: nothing may keep running.
            await KillAllAsync().ConfigureAwait(false);
        }

        Telemetry.RecordTopologyStop(parts.Name, parts.Services.Time.GetElapsedTime(startTimestamp));
        return await FinishAsync().ConfigureAwait(false);
    }

    /// <summary>Kills everything after a failed start.</summary>
    public async Task<TopologyStopResult> AbortStartAsync(CancellationToken cancellationToken)
    {
        if (!cancellationToken.IsCancellationRequested)
        {
            await CollectDiagnosticsAsync(cancellationToken).ConfigureAwait(false);
        }

        parts.SetState(TopologyState.Stopping);
        await parts.Monitors.StopAsync(_problems).ConfigureAwait(false);
        await KillAllAsync().ConfigureAwait(false);
        _stops.AddRange(parts.Instances.Select(instance => new InstanceStopResult(instance.Name, instance.LastExit, false, true, TimeSpan.Zero)));
        return await FinishAsync().ConfigureAwait(false);
    }

    /// <summary>Lets go of all instances, which keep running.</summary>
    public async Task<TopologyStopResult> DetachAsync()
    {
        parts.SetState(TopologyState.Stopping);
        await parts.Monitors.StopAsync(_problems).ConfigureAwait(false);
        foreach (var instance in parts.Instances)
        {
            instance.Parts.Exit.Detach();
        }

        parts.Workspace.HandOver();
        parts.SetState(TopologyState.Stopped);
        parts.Plan.ReleasePorts();
        return new TopologyStopResult([], _problems.All, null);
    }

    /// <summary>Runs the CollectDiagnostics callback of the spec. Its failure does not fail the stop.</summary>
    private async Task CollectDiagnosticsAsync(CancellationToken cancellationToken)
    {
        if (parts.Plan.Spec.CollectDiagnostics is not { } collect || !parts.Workspace.IsToBeKept)
        {
            return;
        }

        try
        {
            IReadOnlyList<IInstanceInfo> running = [.. parts.Instances.Where(instance => instance.State == InstanceState.Running)];
            await Callback.RunAsync(
                nameof(TopologySpec.CollectDiagnostics), token => collect(parts.Workspace.Directory, running, token),
                parts.Deadlines.After(_collectTimeout), cancellationToken, Deadlines.Setting).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            parts.Events.Append(new Note($"before the stop: {e.Message}"));
        }
    }

    /// <summary>Stops the instance after its dependents.</summary>
    /// <param name="instance">The instance.</param>
    /// <param name="tasks">The stops that have begun, by the names of the instances.</param>
    /// <param name="cancellationToken">Ends the wait for a graceful stop.</param>
    private Task StopAfterDependentsAsync(Instance instance, Dictionary<string, Task> tasks, CancellationToken cancellationToken)
    {
        if (tasks.TryGetValue(instance.Name, out var existing))
        {
            return existing;
        }

        // Ends circles: an added server may depend on one that depends on it.
        tasks[instance.Name] = Task.CompletedTask;
        var spec = Spec;
        var dependents = parts.Instances
            .Where(other => DependencyGraph.StopsBefore(spec, other.Plan.Spec, instance.Plan.Spec))
            .Select(other => StopAfterDependentsAsync(other, tasks, cancellationToken))
            .ToList();
        return tasks[instance.Name] = StopAfterAsync();

        async Task StopAfterAsync()
        {
            await Task.WhenAll(dependents).ConfigureAwait(false);
            try
            {
                if (!parts.Workspace.IsAlwaysKept && ShutdownNeed.IsAbsent(instance))
                {
                    await instance.Parts.Stop.KillIfRunningAsync(cancellationToken).ConfigureAwait(false);
                }

                var stop = await instance.StopAsync(cancellationToken).ConfigureAwait(false);
                lock (_stops)
                {
                    _stops.Add(stop);
                }
            }
            catch (OperationCanceledException e)
            {
                var seconds = parts.Deadlines.Scale(StopTimeout).TotalSeconds;
                _problems.Add(new TimeoutException(
                    $"{instance.Name} was killed: it still ran when the stop was cancelled, "
                        + $"or after the topology's stop timeout of {seconds:0.#} s (TopologySpec.StopTimeout).",
                    e));
            }
            catch (Exception e)
            {
                _problems.Add(e);
            }
        }
    }

    /// <summary>The links last, so that instances can communicate until they stop.</summary>
    private async Task KillAllAsync()
    {
        await Task.WhenAll(parts.Instances.Select(instance => _problems.TryAsync(() => instance.Parts.Stop.KillIfRunningAsync(CancellationToken.None)))).ConfigureAwait(false);
        await Task.WhenAll(parts.Instances.Select(instance => _problems.TryAsync(instance.Plan.ReleaseLeaseAsync))).ConfigureAwait(false);
        await _problems.TryAsync(() => parts.Links?.DisposeAsync().AsTask() ?? Task.CompletedTask).ConfigureAwait(false);
        await _problems.TryAsync(() => parts.ClientLinks.DisposeAsync().AsTask()).ConfigureAwait(false);
        await _problems.TryAsync(() => parts.Containers.DisposeAsync().AsTask()).ConfigureAwait(false);
    }

    private async Task<TopologyStopResult> FinishAsync()
    {
        foreach (var unclean in _stops.Where(stop => !stop.IsClean))
        {
            parts.Workspace.Keep($"unclean stop, {unclean}");
        }

        if (parts.Services.CrashOptions.Sanitizers == SanitizerMode.FailAtStop && SanitizerOutput.Merge(parts.Sanitizers.All) is { Count: > 0 } reports)
        {
            _problems.Add(new SanitizerException(reports));
        }

        if (_problems.All.Count > 0)
        {
            parts.Workspace.Keep("the stop failed");
        }

        await parts.Disks.ReleaseAllAsync(keepsData: parts.Workspace.IsToBeKept, _problems).ConfigureAwait(false);
        parts.SetState(TopologyState.Stopped);
        var (kept, reason) = ReleaseWorkspace();
        parts.Plan.ReleasePorts();
        return new TopologyStopResult(_stops, _problems.All, kept) { KeepReason = reason, Secrets = parts.Secrets };
    }

    private (string? Directory, string? Reason) ReleaseWorkspace()
    {
        try
        {
            using var file = File.Create(Path.Combine(parts.Workspace.Directory, "events.jsonl"));
            parts.Events.WriteJsonLines(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The disk may be full; the directory must be released even so.
            _problems.Add(e);
        }

        try
        {
            return parts.Workspace.DeleteUnlessKept() ? default : (parts.Workspace.Directory, parts.Workspace.KeepReason);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _problems.Add(e);
            return (parts.Workspace.Directory, e.Message);
        }
    }
}
