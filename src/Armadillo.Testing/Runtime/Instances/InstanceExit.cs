using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Processes;
using Armadillo.Testing.Readiness;
using Polly;

namespace Armadillo.Testing.Instances;

/// <summary>Decides what the exit of a process means: it was requested, expected, the end of its work, or a crash, after which it may be started again.</summary>
internal sealed class InstanceExit(InstanceParts parts)
{
    private int _restartCount;
    private CancellationTokenSource? _externalWatch;

    /// <summary>Whether a crash may be followed by one more restart. Counts it, unless the instance is still settling.</summary>
    public bool TakeRestart() => parts.Start.IsSettling || ++_restartCount <= parts.Plan.Spec.Restart.Limit;

    /// <summary>Handles the exit of the process. Nothing else does.</summary>
    public async Task WatchAsync(InstanceRun run, bool crashEndsWaits, CancellationTokenSource startCancellation)
    {
        var exit = await run.Process.Exited.ConfigureAwait(false);
        var wasRequested = run.IsExitRequested || ((parts.CanComplete || run.MayLeave) && exit.IsSuccess);
        try
        {
            run.FinishLogs();
            if (run.Debugger is { } debugger)
            {
                await debugger.WaitForExitAsync().ConfigureAwait(false);
            }

            run.SanitizerReports = parts.Host.Sanitizers.Collect(parts.Instance);
            var exited = parts.Host.Events.Append(new InstanceExited(exit.ToString(), wasRequested) { Instance = parts.Name });
            if (exit.IsOutOfMemory)
            {
                parts.Alert(AlertKind.MemoryLimit, $"{parts.Name} was killed because its container had no memory left");
            }

            if (wasRequested)
            {
                parts.TransitionTo(InstanceState.Stopped);
            }
            else if (parts.Host.Crashes.TakeExpectedExitHandler(parts.Instance) is { } handleExpectedExit)
            {
                parts.TransitionTo(InstanceState.Stopped, $"expected, {exit}");
                run.Crash = await handleExpectedExit(exit, parts.Host.Time.GetElapsedTime(run.LaunchTimestamp)).ConfigureAwait(false);
            }
            else
            {
                await OnCrashAsync(run, exit, exited, crashEndsWaits).ConfigureAwait(false);
            }
        }
        finally
        {
            run.ExitHandled.TrySetResult();
            CancelPendingStart(run, startCancellation, wasRequested);
        }
    }

    /// <summary>Watches a server that this library has not started, until it is detached.</summary>
    public void WatchExternal(ExternalServer external)
    {
        if (external.Process is not { } process)
        {
            return;
        }

        var startTimestamp = parts.Host.Time.GetTimestamp();
        _externalWatch = CancellationTokenSource.CreateLinkedTokenSource(parts.Host.StoppingToken);
        _ = WatchAsync(_externalWatch.Token);

        async Task WatchAsync(CancellationToken cancellationToken)
        {
            try
            {
                await ExternalProcess.WaitForExitAsync(process, parts.Host.Time, cancellationToken).ConfigureAwait(false);
            }
            catch (OperationCanceledException)
            {
                return;
            }

            if (cancellationToken.IsCancellationRequested)
            {
                // It exited just after it was detached.
                return;
            }

            // Only its parent knows how it ended.
            var exit = new ProcessExit(null, null, false, parts.Host.Time.GetUtcNow());
            var exited = parts.Host.Events.Append(new InstanceExited(exit.ToString(), WasRequested: false) { Instance = parts.Name });
            parts.TransitionTo(InstanceState.Crashed, "the external process ended");
            var uptime = parts.Host.Time.GetElapsedTime(startTimestamp);
            var report = await parts.Host.Crashes.AnalyzeAsync(parts.Instance, exit, uptime).ConfigureAwait(false);
            parts.Host.Crashes.Publish(report, exited, cancelsWaits: true);
        }
    }

    /// <summary>Stops watching a server, which keeps running.</summary>
    public void Detach()
    {
        // One that is just being launched is neither.
        if (parts.HasProcess && (parts.Plan.Spec.External is not null || parts.Run is not null))
        {
            _externalWatch?.Cancel();
            parts.Run?.TryMarkExitRequested();
            parts.Run?.FinishLogs();
            parts.TransitionTo(InstanceState.Stopping);
            parts.TransitionTo(InstanceState.Stopped, "detached, keeps running");
        }
    }

    /// <summary>Kills an unhealthy process and starts it again, within its restart policy.</summary>
    public async Task RestartUnhealthyAsync(Observation observation, TimeSpan checkDuration)
    {
        if (parts.Plan.Spec.External is not null || _restartCount >= parts.Plan.Spec.Restart.Limit || parts.State != InstanceState.Running || parts.Run is not { } run)
        {
            return;
        }

        var outcome = new ConditionOutcome(observation, TimeSpan.Zero, checkDuration);
        var problem = await parts.Host.Waits.ExplainTimeoutAsync(parts.Instance, "health", "HealthSpec.Timeout", outcome)
            .ConfigureAwait(false);
        await RestartAsync(run, problem, report: null).ConfigureAwait(false);
    }

    /// <summary>Cancels a start that still waits for this process, which for a job that has completed ends in success.</summary>
    private void CancelPendingStart(InstanceRun run, CancellationTokenSource startCancellation, bool wasRequested)
    {
        // The start of a job that has no condition to wait for ends by itself.
        var endsByItself = wasRequested && parts.Plan.Spec.RunsToCompletion
            && (!parts.HasCompleted || ReferenceEquals(parts.Plan.Spec.Readiness, Condition.Launched));
        if (run.HasStartEnded || endsByItself)
        {
            return;
        }

        try
        {
            startCancellation.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The start has just ended.
        }
    }

    private async Task OnCrashAsync(InstanceRun run, ProcessExit exit, LifecycleEvent exited, bool crashEndsWaits)
    {
        var wasStarting = parts.State == InstanceState.Starting;
        parts.TransitionTo(InstanceState.Crashed, exit.ToString());
        var uptime = parts.Host.Time.GetElapsedTime(run.LaunchTimestamp);
        var report = run.Crash = await parts.Host.Crashes.AnalyzeAsync(parts.Instance, exit, uptime).ConfigureAwait(false);
        var cancelsWaits = wasStarting ? crashEndsWaits : parts.Plan.Spec.Restart.Limit <= _restartCount && !parts.Start.IsSettling;
        parts.Host.Crashes.Publish(report, exited, cancelsWaits);
        if (!cancelsWaits && !wasStarting)
        {
            _ = RestartAsync(run, new InstanceCrashedException(report), report);
        }
    }

    /// <summary>Starts it again as often as its policy still allows. After that, the crash cancels all waits.</summary>
    private async Task RestartAsync(InstanceRun failedRun, Exception problem, CrashReport? report)
    {
        using var operation = await parts.BeginOperationAsync(CancellationToken.None).ConfigureAwait(false);
        var policy = parts.Plan.Spec.Restart;
        if (parts.Run != failedRun || !failedRun.MayRestart || parts.State is not (InstanceState.Crashed or InstanceState.Running))
        {
            // Somebody has stopped it or started it again meanwhile.
            return;
        }

        var isFirstCall = true;
        try
        {
            await BuildPipeline(policy).ExecuteAsync(
                async token =>
                {
                    if (isFirstCall)
                    {
                        isFirstCall = false;
                        throw problem;
                    }

                    await parts.Start.RunOnceAsync(onLaunched: null, crashEndsWaits: false, token).ConfigureAwait(false);
                },
                parts.Host.StoppingToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            // The topology stops.
        }
        catch (Exception e) when (e is InstanceCrashedException or WaitTimeoutException or ProcessLaunchException)
        {
            if (((e as InstanceCrashedException)?.Report ?? report) is { } lastReport)
            {
                parts.Host.Crashes.CancelWaits(lastReport);
            }

            parts.Note($"given up after {policy.Limit} restarts");
        }
    }

    private ResiliencePipeline BuildPipeline(RestartPolicy policy)
    {
        if (policy.SettlingTime > TimeSpan.Zero)
        {
            return RestartPipelines.Build(policy, parts.Host.Time, (number, cause, pause) => parts.Start.PrepareRetryAsync("run", number, policy, cause, pause), TakeRestart);
        }

        var firstDelay = TimeSpan.FromSeconds(Math.Min(policy.MaxDelay.TotalSeconds, policy.FirstDelay.TotalSeconds * Math.Pow(2, _restartCount)));
        return RestartPipelines.Build(
            policy with { Limit = policy.Limit - _restartCount, FirstDelay = firstDelay },
            parts.Host.Time,
            (_, cause, pause) => parts.Start.PrepareRetryAsync("run", ++_restartCount, policy, cause, pause));
    }
}
