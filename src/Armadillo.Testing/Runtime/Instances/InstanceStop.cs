using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Instances;

/// <summary>Stops the process of an instance: asks it to end, and kills it when it does not.</summary>
internal sealed class InstanceStop(InstanceParts parts)
{
    private static readonly TimeSpan _suspensionCheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>After a test that timed out, a server that has not reacted to the request to stop for so long hangs.</summary>
    private static readonly TimeSpan _hangTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan _diagnosisTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan _preparationTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan _kitPreparationTimeout = TimeSpan.FromSeconds(2);

    private TimeSpan HangTimeout => parts.Host.Deadlines.Scale(_hangTimeout * parts.Plan.Spec.TimeoutMultiplier);

    /// <summary>Stops the process gracefully, or detaches from an external server.</summary>
    public async Task<InstanceStopResult> RunAsync(CancellationToken cancellationToken)
    {
        if (parts.Plan.Spec.External is not null)
        {
            parts.Exit.Detach();
            return new InstanceStopResult(parts.Name, null, parts.State != InstanceState.Crashed, WasForced: false, TimeSpan.Zero);
        }

        using var activity = Telemetry.TraceInstanceStop(parts.Host.Topology, parts.Instance);
        var startTimestamp = parts.Host.Time.GetTimestamp();
        parts.Run?.MayRestart = false;
        if (parts.Run is not { } run || !parts.HasProcess)
        {
            return new InstanceStopResult(parts.Name, parts.LastExit, parts.State != InstanceState.Crashed, WasForced: false, TimeSpan.Zero);
        }

        var wasSuspended = parts.State == InstanceState.Suspended;
        MarkExitRequested(run);
        if (wasSuspended)
        {
            await run.Process.ResumeAsync(cancellationToken).ConfigureAwait(false);
        }
        else
        {
            await ContinueIfSuspendedAsync(run, cancellationToken).ConfigureAwait(false);
        }

        await PrepareAsync(run, cancellationToken).ConfigureAwait(false);
        var stop = parts.Plan.Spec.Stop;
        var grace = parts.Host.Deadlines.After(stop.GracePeriod);
        if (!stop.HasOwnSignal && await run.Process.GetStopSignalAsync(cancellationToken).ConfigureAwait(false) is { } imageSignal)
        {
            stop = stop with { Signal = imageSignal };
        }

        await RequestAsync(run, stop, grace, cancellationToken).ConfigureAwait(false);
        var forced = !await WaitForExitAsync(run, grace, cancellationToken).ConfigureAwait(false);
        var stacks = forced ? await DiagnoseAsync(run, cancellationToken).ConfigureAwait(false) : null;

        await KillTreeAsync(run, cancellationToken).ConfigureAwait(false);
        var exit = await run.Process.Exited.ConfigureAwait(false);
        var duration = parts.Host.Time.GetElapsedTime(startTimestamp);
        Telemetry.RecordInstanceStop(parts.Host.Topology, parts.Instance, duration);
        var clean = !forced && parts.State != InstanceState.Crashed && (run.IsKillRequested || stop.IsClean(exit))
            && (run.SanitizerReports.Count == 0 || parts.Host.Sanitizers.AreTolerated);
        return new InstanceStopResult(parts.Name, exit, clean, forced, duration) { StacksBeforeKill = stacks, SanitizerReports = run.SanitizerReports };
    }

    /// <summary>Kills a process and its descendants. This is not a crash.</summary>
    public Task KillAsync(InstanceRun run, CancellationToken cancellationToken)
    {
        MarkExitRequested(run);
        return KillTreeAsync(run, cancellationToken);
    }

    /// <summary>Kills the process if there is one, or detaches from an external server.</summary>
    public Task KillIfRunningAsync(CancellationToken cancellationToken)
    {
        if (parts.Run is { } run)
        {
            return KillAsync(run, cancellationToken);
        }

        parts.Exit.Detach();
        return Task.CompletedTask;
    }

    /// <summary>Called after a graceful exit too, because descendants may remain.</summary>
    private static async Task KillTreeAsync(InstanceRun run, CancellationToken cancellationToken)
    {
        await run.Process.KillTreeAsync(cancellationToken).ConfigureAwait(false);
        await run.ExitHandled.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Marks the exit as requested. An earlier exit remains a crash.</summary>
    private void MarkExitRequested(InstanceRun run)
    {
        if (run.TryMarkExitRequested() && parts.State is InstanceState.Starting or InstanceState.Running or InstanceState.Suspended)
        {
            try
            {
                parts.TransitionTo(InstanceState.Stopping);
            }
            catch (InstanceStateException) when (!parts.HasProcess)
            {
                // It has just exited, which the watch has recorded.
            }
        }
    }

    /// <summary>Runs the commands that come before the stop. A failure is noted and changes nothing.</summary>
    private async Task PrepareAsync(InstanceRun run, CancellationToken cancellationToken)
    {
        try
        {
            var deadline = parts.Host.Deadlines.After(_preparationTimeout);
            await Callback.RunAsync(
                "a command before the stop", run.Process.PrepareStopAsync, deadline, cancellationToken, Deadlines.Setting)
                .ConfigureAwait(false);
            if (parts.Plan.Spec.Stop.Prepare is { } prepare && parts.Host.StoppingToken.IsCancellationRequested)
            {
                deadline = parts.Host.Deadlines.After(_kitPreparationTimeout);
                await Callback.RunAsync(
                    "the step before the stop", token => prepare(parts.Instance, token), deadline, cancellationToken, Deadlines.Setting)
                    .ConfigureAwait(false);
            }
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            parts.Note(e.Message);
        }
    }

    /// <summary>Sends the spec's stop request, which has half of the grace period. If that fails or times out, sends the signal.</summary>
    private async Task RequestAsync(InstanceRun run, StopSpec stop, Deadline grace, CancellationToken cancellationToken)
    {
        if (stop.Request is { } request)
        {
            using var requestCancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var half = grace.Remaining / 2;
            var deadline = Deadline.After(parts.Host.Use.HasTestTimedOut && HangTimeout < half ? HangTimeout : half, parts.Host.Time);
            var requestTask = Callback.RunAsync(
                "it", token => request(parts.Instance, token), deadline, requestCancellation.Token, "half of StopSpec.GracePeriod");
            if (await Task.WhenAny(requestTask, run.Process.Exited).ConfigureAwait(false) != requestTask)
            {
                await requestCancellation.CancelAsync().ConfigureAwait(false);
                return;
            }

            try
            {
                await requestTask.ConfigureAwait(false);
                return;
            }
            catch (Exception e) when (!cancellationToken.IsCancellationRequested)
            {
                parts.Note($"the request to stop failed ({e.Message}), sending {stop.Signal}");
            }
        }

        try
        {
            await run.Process.SignalAsync(stop.Signal, cancellationToken).ConfigureAwait(false);
        }
        catch (PlatformNotSupportedException e)
        {
            // It cannot be asked to stop, so there is nothing to wait for. A kill is clean unless the server must shut down by itself.
            run.IsKillRequested = stop.IsSignalExitClean;
            parts.Note($"cannot be asked to end, killing it: {e.Message}");
            await run.Process.KillTreeAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<bool> WaitForExitAsync(InstanceRun run, Deadline grace, CancellationToken cancellationToken)
    {
        var requestTime = parts.Host.Time.GetUtcNow();
        var gracePeriod = parts.Host.Deadlines.Scale(parts.Plan.Spec.Stop.GracePeriod);
        while (!grace.HasPassed)
        {
            try
            {
                var interval = grace.Clamp(_suspensionCheckInterval);
                await run.Process.Exited.WaitAsync(interval, parts.Host.Time, cancellationToken).ConfigureAwait(false);
                return true;
            }
            catch (TimeoutException)
            {
                await ContinueIfSuspendedAsync(run, cancellationToken).ConfigureAwait(false);
                if (parts.Host.Use.HasTestTimedOut && ProbablyHangs(requestTime, gracePeriod))
                {
                    gracePeriod = parts.Host.Time.GetUtcNow() - requestTime;
                    break;
                }
            }
        }

        if (run.Process.Exited.IsCompleted)
        {
            return true;
        }

        parts.Alert(AlertKind.StopTimeout, $"{parts.Name} did not stop in time");
        parts.Note($"still there after {gracePeriod.TotalSeconds:0.#} s of grace (StopSpec.GracePeriod), killing it");
        return false;
    }

    /// <summary>
    /// Whether a server that may have made the test hang ignores the request to stop. A healthy one may need longer, but then it says something.
    /// One that goes on logging as before would say something forever.
    /// </summary>
    private bool ProbablyHangs(DateTimeOffset requestTime, TimeSpan gracePeriod)
    {
        var now = parts.Host.Time.GetUtcNow();
        var lastSign = parts.Log.Tail(1) is [var line] && line.Time > requestTime ? line.Time : requestTime;
        return now - lastSign >= HangTimeout || now - requestTime >= gracePeriod / 3;
    }

    /// <summary>Somebody else may have suspended it, and then it does not see the request to stop. Does not wait: a debugger may hold it.</summary>
    private static async Task ContinueIfSuspendedAsync(InstanceRun run, CancellationToken cancellationToken)
    {
        if (ProcessTable.IsSuspended(run.Process.Identity.Pid, run.Process.Identity.StartTicks))
        {
            await run.Process.SignalAsync(ProcessSignal.Continue, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Last chance to find out why it hangs.</summary>
    private async Task<InstanceStacks?> DiagnoseAsync(InstanceRun run, CancellationToken cancellationToken)
    {
        var stacks = await parts.Host.Hangs.ReadStacksAsync(parts.Instance).WaitAsync(cancellationToken).ConfigureAwait(false);
        if (stacks is not null)
        {
            parts.Note($"does not stop: {stacks}");
        }

        if (parts.Plan.Spec.Stop.BeforeKill is not { } diagnose)
        {
            return stacks;
        }

        try
        {
            var deadline = parts.Host.Deadlines.After(_diagnosisTimeout);
            await Callback.RunAsync(
                "it", token => diagnose(parts.Instance, run.Process.Identity.Pid, token), deadline, cancellationToken, Deadlines.Setting)
                .ConfigureAwait(false);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            parts.Note($"the diagnosis before the kill failed: {e.Message}");
        }

        return stacks;
    }
}
