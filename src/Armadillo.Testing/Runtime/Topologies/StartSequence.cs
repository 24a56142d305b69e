using System.Collections.Concurrent;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Instances;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Plans;
using Armadillo.Testing.Specs;

namespace Armadillo.Testing.Topologies;

/// <summary>
/// Starts the instances of a topology, each as soon as its dependencies allow: a task for each instance and gate, which waits for its dependencies.
/// </summary>
internal sealed class StartSequence(TopologyParts parts, CancellationToken cancellationToken) : IDisposable
{
    private readonly CancellationTokenSource _abort = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);

    /// <summary>What instances and gates wait for, by their dependency on it.</summary>
    private readonly ConcurrentDictionary<Dependency, TaskCompletionSource> _milestones = [];

    private TopologySpec Spec => parts.Plan.Spec;

    private TimeSpan StartTimeout => Spec.StartTimeout * parts.SlowestInstanceMultiplier;

    /// <summary>Starts everything and waits until the whole topology is ready.</summary>
    /// <returns>What went wrong; empty after a success.</returns>
    public async Task<IReadOnlyList<Exception>> RunAsync()
    {
        using var activity = Telemetry.TraceTopologyStart(parts.Name);
        var startTimestamp = parts.Services.Time.GetTimestamp();
        parts.SetState(TopologyState.Starting);
        parts.Requests.Start();
        SharedNetwork.DescribeUnreachableProcesses(parts.Plan.Instances).ToList().ForEach(parts.Warn);
        var problems = new List<Exception>();
        try
        {
            // Before the start timeout begins: an image may have to be pulled.
            IReadOnlyList<InstancePlan> created = parts.Plan.IsContinued ? [] : parts.Plan.Instances;
            await parts.Containers.PrepareAsync(created, line => parts.Events.Append(new Note(line)), _abort.Token).ConfigureAwait(false);
            await parts.Disks.PrepareAsync(created, _abort.Token).ConfigureAwait(false);
            parts.Deadlines.Start = parts.Deadlines.After(StartTimeout);
            parts.Monitors.WatchResources();
            parts.Links?.Listen();
            parts.ClientLinks.OpenPlanned(parts.Instances);
        }
        catch (Exception e)
        {
            problems.Add(e);
        }

        if (problems.Count == 0)
        {
            var silence = AbortWhenSilentAsync();
            await StartInstancesAsync(problems).ConfigureAwait(false);
            await _abort.CancelAsync().ConfigureAwait(false);
            if (await silence.ConfigureAwait(false) is { } exception && problems.Count > 0)
            {
                problems = [exception];
            }
        }

        parts.Deadlines.Start = Deadline.Never;
        if (problems.Count == 0)
        {
            parts.SetState(TopologyState.Running);
            Telemetry.RecordTopologyStart(parts.Name, parts.Services.Time.GetElapsedTime(startTimestamp));
        }

        return problems;
    }

    /// <summary>Creates the exception for a start that has failed or was cancelled.</summary>
    /// <param name="problems">What went wrong.</param>
    /// <param name="stop">How the instances that had been started were stopped.</param>
    public Exception CreateException(IReadOnlyList<Exception> problems, TopologyStopResult stop)
    {
        var survivors = parts.Instances.Where(instance => instance.Plan.Spec.External is null && instance.ProcessId is not null)
            .Select(instance => $"{instance.Name} (pid {instance.ProcessId})").ToList();
        if (cancellationToken.IsCancellationRequested)
        {
            // The caller gave up waiting; the logs show what the start was waiting for.
            var artifacts = stop.KeptDirectory is null ? "" : $" artifacts: {parts.Workspace.Directory}";
            var processStatus = survivors.Count > 0
                ? $"still running: {string.Join(", ", survivors)}"
                : "all that was started has been stopped again";
            return new OperationCanceledException(
                $"The start of topology '{parts.Name}' was cancelled; {processStatus}.{artifacts}", cancellationToken);
        }

        if (problems is [TestSkippedException skip])
        {
            return skip;
        }

        // One crash ends the start; those of other servers in the same moment are no less a cause. A restarted server may have crashed
        // often, always alike.
        var reported = problems.OfType<InstanceCrashedException>().Select(problem => problem.Report.Instance);
        var crashes = parts.Crashes.Unexpected.Where(report => !reported.Contains(report.Instance))
            .GroupBy(report => report.Instance, (_, reports) => new InstanceCrashedException(reports.Last()));
        var unreachable = SharedNetwork.DescribeUnreachableProcesses(parts.Plan.Instances)
            .Select(text => new InvalidOperationException(text));
        return new TopologyStartException(
            parts.Name, parts.Workspace.Directory, [.. problems, .. crashes, .. unreachable, .. stop.Problems], survivors, parts.Secrets);
    }

    /// <returns>Why the start was aborted; null when it was not.</returns>
    private async Task<Exception?> AbortWhenSilentAsync()
    {
        try
        {
            var exception = await SilenceWatch.WaitAsync([parts], $"The start of topology '{parts.Name}'", testMethod: null, static () => 0, _abort.Token).ConfigureAwait(false);
            await _abort.CancelAsync().ConfigureAwait(false);
            return exception;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    private async Task StartInstancesAsync(List<Exception> problems)
    {
        var tasks = parts.Instances.Select(StartInstanceAsync).Concat(Spec.Gates.Select(OpenGateAsync)).ToList();
        await WaitForAllAsync(tasks, problems).ConfigureAwait(false);
        if (problems.Count == 0 && Spec.Readiness is { } readiness)
        {
            await WaitForAllAsync([WaitAsync(readiness, $"start of topology '{parts.Name}'")], problems).ConfigureAwait(false);
        }

        foreach (var seed in GetSeeds(Spec.Seeds).TakeWhile(_ => problems.Count == 0))
        {
            await WaitForAllAsync([SeedAsync(seed)], problems).ConfigureAwait(false);
        }

        if (problems.Count == 0)
        {
            var debuggerWait = parts.Crashes.CancelOnCrashAsync(token => parts.Waits.WaitForDebuggerAsync(parts.Instances, token), _abort.Token);
            await WaitForAllAsync([debuggerWait], problems).ConfigureAwait(false);
        }
    }

    public void Dispose() => _abort.Dispose();

    private TaskCompletionSource GetMilestone(Dependency dependency) =>
        _milestones.GetOrAdd(dependency, static _ => new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));

    private void Reach(Instance instance, DependencyCondition condition) =>
        GetMilestone(Dependency.OnInstance(instance.Name, condition)).TrySetResult();

    /// <summary>Waits for all tasks. The first failure cancels the others; exceptions caused by that are dropped.</summary>
    private async Task WaitForAllAsync(IReadOnlyList<Task> tasks, List<Exception> problems)
    {
        var pending = tasks.ToList();
        while (pending.Count > 0)
        {
            var completed = await Task.WhenAny(pending).ConfigureAwait(false);
            pending.Remove(completed);
            if (completed.IsCompletedSuccessfully)
            {
                continue;
            }

            if (completed.Exception?.InnerException is { } problem && !IsRedundant(problem, problems))
            {
                problems.Add(problem);
            }
            else if (completed.IsCanceled && problems.Count == 0)
            {
                problems.Add(new OperationCanceledException("The start was cancelled."));
            }

            await _abort.CancelAsync().ConfigureAwait(false);
        }
    }

    private static bool IsRedundant(Exception problem, List<Exception> problems) =>
        problem is OperationCanceledException
        || (problem is InstanceCrashedException crash && problems.OfType<InstanceCrashedException>().Any(p => ReferenceEquals(p.Report, crash.Report)));

    private async Task StartInstanceAsync(Instance instance)
    {
        await WaitForDependenciesAsync($"'{instance.Name}'", instance.Plan.Spec.DependsOn).ConfigureAwait(false);
        await instance.Parts.Start.RunAsync(
            () => Reach(instance, DependencyCondition.Launched), crashEndsWaits: true, _abort.Token).ConfigureAwait(false);
        Reach(instance, DependencyCondition.Ready);

        // What runs to completion is ready when it has completed.
        Reach(instance, DependencyCondition.Completed);
        parts.Monitors.WatchHealth(instance, () => Reach(instance, DependencyCondition.Healthy));
    }

    private async Task OpenGateAsync(GateSpec gate)
    {
        await WaitForDependenciesAsync($"Gate '{gate.Name}'", gate.DependsOn).ConfigureAwait(false);
        await WaitAsync(gate.Condition, $"start of topology '{parts.Name}', gate '{gate.Name}'").ConfigureAwait(false);
        foreach (var seed in GetSeeds(gate.Seeds))
        {
            await SeedAsync(seed).ConfigureAwait(false);
        }

        GetMilestone(Dependency.OnGate(gate.Name)).TrySetResult();
    }

    private Task WaitAsync(Condition condition, string purpose) =>
        parts.Crashes.CancelOnCrashAsync(
            token => parts.Waits.WaitAsync(condition, target: null, purpose, StartTimeout, token, "the topology's StartTimeout"),
            _abort.Token);

    /// <summary>Servers that run already have their data.</summary>
    private IReadOnlyList<SeedStep> GetSeeds(IReadOnlyList<SeedStep> seeds) => parts.Plan.IsContinued ? [] : seeds;

    private async Task SeedAsync(SeedStep seed)
    {
        try
        {
            await parts.Crashes.CancelOnCrashAsync(
                token => Callback.RunAsync("it", inner => seed.RunAsync(parts.Instances, inner), parts.Deadlines.Start, token), _abort.Token).ConfigureAwait(false);
            parts.Events.Append(new Note($"seed step '{seed.Name}' done"));
        }
        catch (TimeoutException e) when (e.InnerException is OperationCanceledException && !_abort.IsCancellationRequested)
        {
            throw new SeedException(
                $"The seed step '{seed.Name}' of topology '{parts.Name}' was still running when the time for the start was over. If it needs more than {Spec.StartTimeout.TotalSeconds:0.#} s, raise {nameof(TopologySpec.StartTimeout)}.", e);
        }
        catch (Exception e) when (e is not (InstanceCrashedException or TestSkippedException) && !_abort.IsCancellationRequested)
        {
            throw new SeedException($"The seed step '{seed.Name}' of topology '{parts.Name}' failed: {e.Message}", e);
        }
    }

    private async Task WaitForDependenciesAsync(string dependent, IReadOnlyList<Dependency> dependencies)
    {
        using var limit = parts.Deadlines.Start.CreateTokenSource(_abort.Token);
        foreach (var dependency in dependencies)
        {
            foreach (var milestone in GetMilestones(dependency))
            {
                try
                {
                    await milestone.WaitAsync(limit.Token).ConfigureAwait(false);
                }
                catch (OperationCanceledException e) when (!_abort.IsCancellationRequested)
                {
                    var detail = parts.Instances.FirstOrDefault(instance => instance.Name == dependency.Name)?.Parts.Health.Detail;
                    throw new TimeoutException(
                        $"{dependent} was not started in time, because {dependency} did not become "
                            + $"{dependency.Condition.ToString().ToLowerInvariant()}{(detail is null ? "" : $": {detail}")}. "
                            + "The limit is the topology's StartTimeout.",
                        e);
                }
            }
        }
    }

    private IEnumerable<Task> GetMilestones(Dependency dependency) => dependency.Kind == DependencyKind.Gate
        ? [GetMilestone(dependency).Task]
        : DependencyGraph.GetInstances(Spec, dependency)
            .Select(instance => GetMilestone(Dependency.OnInstance(instance.Name, dependency.Condition)).Task);
}

/// <summary>A seed step failed. The message names the step and the reason.</summary>
internal sealed class SeedException(string message, Exception innerException) : Exception(message, innerException);
