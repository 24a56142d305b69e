using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Instances;

/// <summary>Does what a test does to one server: stop, restart, kill, suspend, signal. Each is recorded before it is done.</summary>
internal sealed class InstanceFaults(InstanceParts parts)
{
    public async Task<InstanceStopResult> StopAsync(CancellationToken cancellationToken)
    {
        if (!parts.Host.StoppingToken.IsCancellationRequested)
        {
            parts.Plan.CallbackServer?.Require("stopped", nameof(StartedServer.Stop));
        }

        parts.Host.Use.ThrowIfShared($"Stopping {parts.Name}");
        using var operation = await parts.BeginOperationAsync(cancellationToken).ConfigureAwait(false);
        return await parts.Stop.RunAsync(cancellationToken).ConfigureAwait(false);
    }

    public async Task RestartAsync(CancellationToken cancellationToken)
    {
        parts.ThrowIfExternal("restart");
        var hasProcess = parts.HasProcess;
        if (hasProcess)
        {
            parts.Host.Use.ThrowIfShared($"Restarting {parts.Name}");
        }

        Record("restart");
        if (hasProcess)
        {
            await StopAsync(cancellationToken).ConfigureAwait(false);
        }

        await parts.Instance.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    public async Task RestartAsync(Func<InstancePlan, InstancePlan> change, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(change);
        var newPlan = change(parts.Plan);
        if (newPlan.Allocation != parts.Plan.Allocation || newPlan.Spec.Name != parts.Name)
        {
            throw new ArgumentException($"The name, ports and directories of {parts.Name} cannot change.", nameof(change));
        }

        parts.ThrowIfNotLaunched("a restart with another plan");
        await StopAsync(cancellationToken).ConfigureAwait(false);
        var keepsNewPlan = false;
        var ranToCompletion = parts.Plan.Spec.RunsToCompletion;
        var restorePlan = parts.Replace(newPlan);
        try
        {
            await RestartAsync(cancellationToken).ConfigureAwait(false);
            keepsNewPlan = newPlan.Spec.RunsToCompletion == ranToCompletion;
        }
        finally
        {
            if (!keepsNewPlan)
            {
                await (parts.HasProcess ? KillAsync(CancellationToken.None) : Task.CompletedTask).ConfigureAwait(false);
                restorePlan();
            }
        }
    }

    public async Task KillAsync(CancellationToken cancellationToken)
    {
        using var operation = await parts.BeginOperationAsync(cancellationToken).ConfigureAwait(false);
        parts.ThrowIfExternal("kill");
        parts.Plan.CallbackServer?.Require("killed", nameof(StartedServer.Kill));
        parts.Host.Use.ThrowIfShared($"Killing {parts.Name}");
        var run = parts.GetLiveRunOrThrow("kill");
        run.IsKillRequested = true;
        parts.Plan.CallbackServer?.RequestKill();
        Record("kill");
        await parts.Stop.KillAsync(run, cancellationToken).ConfigureAwait(false);
    }

    public async Task SuspendAsync(CancellationToken cancellationToken)
    {
        using var operation = await parts.BeginOperationAsync(cancellationToken).ConfigureAwait(false);
        parts.ThrowIfExternal("suspend");
        parts.Plan.CallbackServer?.Require("suspended", nameof(StartedServer.Suspend));
        parts.Host.Use.ThrowIfShared($"Suspending {parts.Name}");
        if (parts.State == InstanceState.Suspended)
        {
            return;
        }

        var run = parts.GetRunOrThrow("suspend", InstanceState.Running);
        if (run.Debugger is not null)
        {
            throw new InstanceStateException(
                $"{parts.Name} cannot be suspended, because the option Crashes:AttachDebugger is on and gdb lets no SIGSTOP through.");
        }

        Record("suspend");
        await run.Process.SuspendAsync(cancellationToken).ConfigureAwait(false);
        parts.TransitionTo(InstanceState.Suspended);
    }

    public async Task ResumeAsync(CancellationToken cancellationToken)
    {
        using var operation = await parts.BeginOperationAsync(cancellationToken).ConfigureAwait(false);
        if (parts.State == InstanceState.Running)
        {
            return;
        }

        var run = parts.GetRunOrThrow("resume", InstanceState.Suspended);
        Record("resume");
        await run.Process.ResumeAsync(cancellationToken).ConfigureAwait(false);
        parts.TransitionTo(InstanceState.Running);
    }

    /// <summary>Suspends the server for work of the library. That is no fault of a test, and monitors leave it alone meanwhile.</summary>
    public async Task WhileSuspendedAsync(Func<CancellationToken, Task> workAsync, CancellationToken cancellationToken)
    {
        using var operation = await parts.BeginOperationAsync(cancellationToken).ConfigureAwait(false);
        var run = parts.GetRunOrThrow("suspend", InstanceState.Running);
        parts.TransitionTo(InstanceState.Suspended, "for a copy of its data");
        try
        {
            await run.Process.SuspendAsync(cancellationToken).ConfigureAwait(false);
            await workAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await run.Process.ResumeAsync(CancellationToken.None).ConfigureAwait(false);
            parts.TransitionTo(InstanceState.Running);
        }
    }

    public async Task SignalAsync(ProcessSignal signal, CancellationToken cancellationToken)
    {
        parts.ThrowIfNotLaunched($"sending {signal}");
        parts.Host.Use.ThrowIfShared($"Sending {signal} to {parts.Name}");
        var run = parts.GetLiveRunOrThrow($"sending {signal}");
        Record(signal.Name);
        run.SentSignal = signal;
        await run.Process.SignalAsync(signal, cancellationToken).ConfigureAwait(false);
    }

    private void Record(string kind) => parts.Host.Events.Append(new FaultChanged(kind) { Instance = parts.Name });
}
