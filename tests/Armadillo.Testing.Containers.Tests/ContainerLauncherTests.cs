using System.Runtime.Versioning;
using Armadillo.Testing.Processes;
using Armadillo.Testing.Tests.Processes;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Containers.Tests;

/// <summary>Runs the tests that all launchers share, here with containers that have the programs of this machine.</summary>
[SupportedOSPlatform("linux")]
[Needs("container-engine")]
public sealed class ContainerLauncherTests() : ProcessLauncherTests(new HostProgramsLauncher())
{
    /// <summary>Version 1 of control groups freezes processes; version 2 lets them sleep.</summary>
    protected override char SuspendedState => Directory.Exists("/sys/fs/cgroup/freezer") ? 'D' : 'S';

    protected override IReadOnlyList<string> AddedVariables => ["HOME", "HOSTNAME"];

    protected override int ConcurrentLaunchCount => 10;

    /// <summary>Starts each program in a container of its own.</summary>
    private sealed class HostProgramsLauncher : IProcessLauncher
    {
        private readonly ServiceProvider _services = new ServiceCollection().AddArmadillo().BuildServiceProvider();
        private Task<IContainerLauncher>? _launcher;

        public async Task<IServerProcess> LaunchAsync(ProcessLaunch launch, CancellationToken cancellationToken)
        {
            lock (_services)
            {
                _launcher ??= _services.GetRequiredService<IContainerEngine>().CreateLauncherAsync("programs");
            }

            var container = new ContainerLaunch
            {
                Spec = new ContainerSpec("armadillo-tests/empty:1")
                {
                    Mounts = [new("/usr", "/usr", IsReadOnly: true), new(AppContext.BaseDirectory, AppContext.BaseDirectory, IsReadOnly: true)],
                },
                Ports = [],
                SharedDirectory = launch.WorkingDirectory,
                RunsAsHostUser = true,
                WorkingDirectory = launch.WorkingDirectory,
                PeersByPort = new Dictionary<int, PeerInstance>(),
            };
            return await (await _launcher).LaunchAsync(launch with { Container = container }, cancellationToken);
        }

        public async ValueTask DisposeAsync()
        {
            if (_launcher is not null)
            {
                await (await _launcher).DisposeAsync();
            }

            await _services.DisposeAsync();
        }
    }
}
