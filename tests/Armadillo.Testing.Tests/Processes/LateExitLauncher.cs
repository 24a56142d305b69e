using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Tests.Processes;

/// <summary>Starts real processes and reports their exits later than the system does, as on a busy machine.</summary>
internal sealed class LateExitLauncher(TimeSpan delay) : IProcessLauncher
{
    private readonly IProcessLauncher _inner = ProcessLauncher.Create();

    public async Task<IServerProcess> LaunchAsync(ProcessLaunch launch, CancellationToken cancellationToken) =>
        new Subject(await _inner.LaunchAsync(launch, cancellationToken), delay);

    public ValueTask DisposeAsync() => _inner.DisposeAsync();

    private sealed class Subject : IServerProcess
    {
        private readonly IServerProcess _inner;

        public Subject(IServerProcess inner, TimeSpan delay)
        {
            _inner = inner;
            Exited = ReportLaterAsync();

            async Task<ProcessExit> ReportLaterAsync()
            {
                var exit = await inner.Exited;
                await Task.Delay(delay);
                return exit;
            }
        }

        public ProcessIdentity Identity => _inner.Identity;

        public Task<ProcessExit> Exited { get; }

        public bool IsRunning => _inner.IsRunning;

        public ValueTask<bool> SignalAsync(ProcessSignal signal, CancellationToken cancellationToken) => _inner.SignalAsync(signal, cancellationToken);

        public ValueTask KillTreeAsync(CancellationToken cancellationToken) => _inner.KillTreeAsync(cancellationToken);

        public ValueTask SuspendAsync(CancellationToken cancellationToken) => _inner.SuspendAsync(cancellationToken);

        public ValueTask ResumeAsync(CancellationToken cancellationToken) => _inner.ResumeAsync(cancellationToken);
    }
}
