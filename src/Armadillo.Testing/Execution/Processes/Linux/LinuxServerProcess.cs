using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes.Guarding;

namespace Armadillo.Testing.Processes;

/// <summary>A process owned by the guardian. Signals go through it, because only it knows whether the pid is still ours.</summary>
[SupportedOSPlatform("linux")]
internal sealed class LinuxServerProcess(
    GuardianConnection guardian,
    int instanceId,
    ProcessIdentity identity,
    Task<ProcessExit> exited,
    string marker) : IServerProcess
{
    private readonly ProcessTreeSuspension _descendants = new(identity.Pid, exited);

    /// <summary>Its number at the guardian.</summary>
    internal int Id => instanceId;

    /// <summary>What the environment of all its descendants contains.</summary>
    internal string Marker => marker;

    /// <inheritdoc/>
    public ProcessIdentity Identity => identity;

    /// <inheritdoc/>
    public Task<ProcessExit> Exited => exited;

    /// <inheritdoc/>
    public bool IsRunning => !exited.IsCompleted && (ProcStat.TryRead(identity.Pid, out var stat)
        ? stat.StartTicks == identity.StartTicks && stat.IsAlive
        : Posix.Kill(identity.Pid, 0) == 0 || Marshal.GetLastPInvokeError() != LibC.Esrch);

    /// <inheritdoc/>
    public bool SuspendsDescendants => true;

    /// <inheritdoc/>
    public async ValueTask<bool> SignalAsync(ProcessSignal signal, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(signal.Number, 1, nameof(signal));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(signal.Number, 64, nameof(signal));
        cancellationToken.ThrowIfCancellationRequested();
        if (exited.IsCompleted)
        {
            return false;
        }

        var requestId = guardian.CreateRequestId();
        var response = await guardian
            .RequestAsync(requestId, new FrameWriter(FrameKind.Signal).Write(requestId).Write(instanceId).Write(signal.Number))
            .WaitAsync(cancellationToken).ConfigureAwait(false);
        var error = response?.ReadInt32() ?? LibC.Esrch;
        return error is 0 or LibC.Esrch
            ? error == 0
            : throw new InvalidOperationException(
                $"{signal.Name} to {identity} was refused: {new System.ComponentModel.Win32Exception(error).Message}");
    }

    /// <inheritdoc/>
    public async ValueTask KillTreeAsync(CancellationToken cancellationToken)
    {
        var requestId = guardian.CreateRequestId();
        var command = new FrameWriter(FrameKind.KillTree).Write(requestId).Write(instanceId).Write(identity.Pid).Write(marker);
        var response = await guardian.RequestAsync(requestId, command).WaitAsync(cancellationToken).ConfigureAwait(false);
        if (response?.ReadInt32() is { } remaining and > 0)
        {
            throw new TimeoutException(
                $"{remaining} processes of {identity} still run after SIGKILL. They hang in the kernel (state D in ps), or belong to another user, for example because of sudo, and must be ended by hand.");
        }

        // Without a response the guardian is gone: the launcher then kills the processes and completes this task.
        _ = await exited.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask SuspendAsync(CancellationToken cancellationToken)
    {
        await ThreadStates.WaitUntilParentDeathSignalIsSetAsync(identity.Pid, exited, cancellationToken).ConfigureAwait(false);
        if (await SignalAsync(ProcessSignal.Stop, cancellationToken).ConfigureAwait(false))
        {
            await ThreadStates.WaitAsync(identity.Pid, stopped: true, exited, cancellationToken).ConfigureAwait(false);
            await _descendants.SuspendAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public async ValueTask ResumeAsync(CancellationToken cancellationToken)
    {
        _descendants.Resume();
        if (await SignalAsync(ProcessSignal.Continue, cancellationToken).ConfigureAwait(false))
        {
            await ThreadStates.WaitAsync(identity.Pid, stopped: false, exited, cancellationToken).ConfigureAwait(false);
        }
    }
}
