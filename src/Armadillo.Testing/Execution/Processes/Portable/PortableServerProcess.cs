using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.Versioning;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Processes;

/// <summary>A direct child of this process, without a guardian.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class PortableServerProcess : IServerProcess
{
    private static readonly TimeSpan _outputTimeout = TimeSpan.FromSeconds(1);
    private readonly Process _process;
    private readonly TimeProvider _timeProvider;
    private PortableTreeSuspension? _descendants;

    internal PortableServerProcess(Process process, ProcessLaunch launch, TimeProvider timeProvider)
    {
        _process = process;
        _timeProvider = timeProvider;
        process.StandardInput.Close();

        // When it has exited already, nothing will be sent to it any more.
        Identity = new ProcessIdentity(process.Id, ProcessTable.GetStartTicks(process.Id) ?? 0);
        var pump = OutputPump.RunAsync(process, launch);
        Exited = AwaitExitAsync(pump);
        _ = ReleaseAsync(pump);
    }

    /// <inheritdoc/>
    public ProcessIdentity Identity { get; }

    /// <inheritdoc/>
    public Task<ProcessExit> Exited { get; }

    /// <inheritdoc/>
    public ValueTask<bool> SignalAsync(ProcessSignal signal, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(signal.Number, 1, nameof(signal));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(signal.Number, 64, nameof(signal));
        cancellationToken.ThrowIfCancellationRequested();
        if (Exited.IsCompleted || _process.HasExited)
        {
            return ValueTask.FromResult(false);
        }

        return ValueTask.FromResult(HostPlatform.IsLinux
            ? ProcessHandle.Signal(Identity.Pid, Identity.StartTicks, signal.Number)
            : Posix.Kill(Identity.Pid, signal.Number) == 0);
    }

    /// <inheritdoc/>
    public async ValueTask KillTreeAsync(CancellationToken cancellationToken)
    {
        Kill();
        _ = await Exited.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask SuspendAsync(CancellationToken cancellationToken)
    {
        if (!await SignalAsync(ProcessSignal.Stop, cancellationToken).ConfigureAwait(false))
        {
            return;
        }

        if (HostPlatform.IsLinux)
        {
            await ThreadStates.WaitAsync(Identity.Pid, stopped: true, Exited, cancellationToken).ConfigureAwait(false);
        }

        _descendants ??= new PortableTreeSuspension(Identity.Pid);
        await _descendants.SuspendAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask ResumeAsync(CancellationToken cancellationToken)
    {
        ResumeDescendants();
        if (await SignalAsync(ProcessSignal.Continue, cancellationToken).ConfigureAwait(false) && HostPlatform.IsLinux)
        {
            await ThreadStates.WaitAsync(Identity.Pid, stopped: false, Exited, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Kills the process and its children, recursively. Daemons that left the tree are not found.</summary>
    internal void Kill()
    {
        try
        {
            _process.Kill(entireProcessTree: true);
        }
        catch (Exception exception) when (exception is InvalidOperationException or Win32Exception or AggregateException)
        {
            // It has exited already, or a descendant did while it was being killed.
        }
    }

    private void ResumeDescendants() => _descendants?.Resume();

    private async Task ReleaseAsync(Task pump)
    {
        _ = await Exited.ConfigureAwait(false);
        await pump.ConfigureAwait(false);
        _process.Dispose();
    }

    private async Task<ProcessExit> AwaitExitAsync(Task pump)
    {
        await _process.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);

        // When only the server was killed, nothing could find them any more, and they would never notice.
        ResumeDescendants();

        // The log must be complete. But a descendant may keep the streams open, also while the clock of a test stands still.
        await pump.WaitAsync(_outputTimeout, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return ExitDecoding.FromShellExitCode(_process.ExitCode, _timeProvider.GetUtcNow());
    }
}
