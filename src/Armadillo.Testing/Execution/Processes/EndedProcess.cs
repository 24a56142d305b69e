using Armadillo.Testing.Diagnostics;

namespace Armadillo.Testing.Processes;

/// <summary>A program that ended before this test host could launch it.</summary>
/// <param name="exit">How it ended.</param>
internal sealed class EndedProcess(ProcessExit exit) : IServerProcess
{
    /// <inheritdoc/>
    public ProcessIdentity Identity => default;

    /// <inheritdoc/>
    public Task<ProcessExit> Exited { get; } = Task.FromResult(exit);

    /// <inheritdoc/>
    public ValueTask<bool> SignalAsync(ProcessSignal signal, CancellationToken cancellationToken) => ValueTask.FromResult(false);

    /// <inheritdoc/>
    public ValueTask KillTreeAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

    /// <inheritdoc/>
    public ValueTask SuspendAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

    /// <inheritdoc/>
    public ValueTask ResumeAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;
}
