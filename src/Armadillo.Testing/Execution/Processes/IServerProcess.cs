using System.Net.Sockets;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing;

/// <summary>A started process. The only place that reports its exit is <see cref="Exited"/>.</summary>
internal interface IServerProcess
{
    /// <summary>Pid and start time: together they never name another process.</summary>
    ProcessIdentity Identity { get; }

    /// <summary>Completes when the kernel reports the exit; never faults and is never cancelled.</summary>
    Task<ProcessExit> Exited { get; }

    /// <summary>Whether it still runs. Where the process table says so, an exit shows before <see cref="Exited"/> completes.</summary>
    bool IsRunning => !Exited.IsCompleted;

    /// <summary>Whether <see cref="SuspendAsync"/> stops all processes of the server, and returns only when they have stopped.</summary>
    bool SuspendsDescendants => false;

    /// <summary>Whether it writes to the directories of its instance on this machine, and not to copies of them.</summary>
    bool SharesDirectories => true;

    /// <summary>The copies that it writes to instead; <see langword="null"/> when it has none.</summary>
    IRemoteDirectories? RemoteDirectories => null;

    /// <summary>Sends a signal to the process itself. Returns <see langword="false"/> when it has already exited.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The signal's number is not 1 to 64.</exception>
    /// <exception cref="InvalidOperationException">The system refused, for example because the process changed its user.</exception>
    /// <exception cref="PlatformNotSupportedException">Windows has nothing that stands for this signal.</exception>
    ValueTask<bool> SignalAsync(ProcessSignal signal, CancellationToken cancellationToken);

    /// <summary>
    /// Sends SIGKILL to the process and to all of its descendants, suspended ones and those in sessions of their own
    /// included, and waits until none of them runs. Also kills what an exited process left behind.
    /// </summary>
    /// <exception cref="TimeoutException">Some still run after 10 s: they hang in the kernel.</exception>
    ValueTask KillTreeAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Sends SIGSTOP and waits until the process table shows every thread stopped. An exit ends the waiting; for an exited
    /// process nothing happens.
    /// </summary>
    ValueTask SuspendAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Sends SIGCONT and waits until the process table shows it running again. An exit ends the waiting; for an exited
    /// process nothing happens.
    /// </summary>
    ValueTask ResumeAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Whether the server itself accepted a connection to its port. A proxy in front of a container may accept before the server listens.
    /// </summary>
    ValueTask<bool> HasAcceptedAsync(Socket connection, CancellationToken cancellationToken) => ValueTask.FromResult(true);

    /// <summary>Runs what its spec wants to be run in its container before it is asked to stop.</summary>
    /// <exception cref="InvalidOperationException">A command failed.</exception>
    Task PrepareStopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Returns the signal by which the image of its container wants to be stopped; <see langword="null"/> when it names none.</summary>
    ValueTask<ProcessSignal?> GetStopSignalAsync(CancellationToken cancellationToken) => ValueTask.FromResult<ProcessSignal?>(null);

    /// <summary>Runs a command in the container of the process; <see langword="null"/> when it has none.</summary>
    /// <param name="command">The program and its arguments.</param>
    /// <param name="sharedDirectory">A directory of the topology with files that it reads or writes; also its working directory.</param>
    /// <param name="cancellationToken">Ends the command.</param>
    Task<CommandResult>? RunInContainerAsync(IReadOnlyList<string> command, string? sharedDirectory, CancellationToken cancellationToken) => null;

    /// <summary>Measures what it uses; <see langword="null"/> when it has exited.</summary>
    /// <param name="withSockets">Whether sockets and network traffic are counted, which takes longer.</param>
    /// <param name="cancellationToken">Cancels the request to a container engine.</param>
    Task<ProcessUsage?> MeasureAsync(bool withSockets, CancellationToken cancellationToken) => Task.FromResult(ProcessUsage.Measure(Identity, withSockets));
}

/// <summary>Result of a short command.</summary>
/// <param name="ExitCode">Its exit code.</param>
/// <param name="Output">Standard output followed by standard error.</param>
internal sealed record CommandResult(int ExitCode, string Output)
{
    /// <summary>The result of the health check of an image that has none.</summary>
    public static CommandResult NoHealthCheck { get; } = new(0, "the image has no health check");
}
