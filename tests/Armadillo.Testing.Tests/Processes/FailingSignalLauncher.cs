using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Tests.Processes;

/// <summary>Starts real processes and throws the given exceptions from signals and kills. A kill takes effect before it throws.</summary>
internal sealed class FailingSignalLauncher(Exception? signals = null, Exception? kills = null) : IProcessLauncher
{
    private readonly IProcessLauncher _inner = ProcessLauncher.Create();

    public async Task<IServerProcess> LaunchAsync(ProcessLaunch launch, CancellationToken cancellationToken) =>
        new Subject(await _inner.LaunchAsync(launch, cancellationToken), signals, kills);

    public ValueTask DisposeAsync() => _inner.DisposeAsync();

    private sealed class Subject(IServerProcess inner, Exception? signals, Exception? kills) : IServerProcess
    {
        public ProcessIdentity Identity => inner.Identity;

        public Task<ProcessExit> Exited => inner.Exited;

        public ValueTask<bool> SignalAsync(ProcessSignal signal, CancellationToken cancellationToken) =>
            signals is null ? inner.SignalAsync(signal, cancellationToken) : throw signals;

        public async ValueTask KillTreeAsync(CancellationToken cancellationToken)
        {
            await inner.KillTreeAsync(cancellationToken);
            _ = kills is null ? 0 : throw kills;
        }

        public ValueTask SuspendAsync(CancellationToken cancellationToken) => inner.SuspendAsync(cancellationToken);

        public ValueTask ResumeAsync(CancellationToken cancellationToken) => inner.ResumeAsync(cancellationToken);
    }
}
