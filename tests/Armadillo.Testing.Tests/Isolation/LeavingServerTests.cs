using Armadillo.Testing.Adapters;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Isolation;

/// <summary>A kit tells a server that a test has added to leave, and it ends before the library stops it.</summary>
public sealed class LeavingServerTests
{
    [Theory]
    [InlineData(0, false)]
    [InlineData(3, true)]
    [Slow]
    public async Task Only_its_failure_is_a_crash(int exitCode, bool isCrash)
    {
        var root = Directory.CreateTempSubdirectory("armadillo-leaving-").FullName;
        await using (var run = new AssemblyRun(static _ => { }))
        {
            using var entered = run.Enter();
            var fixture = new ShellFixture(root, Shells.Shell("first", "exec sleep 1000"))
            {
                AddServices = services => services.AddSingleton<ITestCleanup>(new Farewell()),
            };
            await fixture.StartAsync();
            var scope = await run.BeginAsync(new FakeTest("adds"), typeof(object), [fixture], []);
            var topology = fixture.Topology;
            var added = Shells.Shell("added", $"trap 'exit {exitCode}' USR1; echo ready; sleep 1000 & wait");
            await topology.AddInstanceAsync(added with { Readiness = Condition.LogLine("ready") });

            var problems = await scope.EndAsync(TestOutcome.Passed, null);

            Assert.Equal(isCrash, problems.Count > 0);
            Assert.Equal(!isCrash, Assert.Single(topology.Events.Events.OfType<InstanceExited>()).WasRequested);
            await fixture.StopAsync();
        }

        Directory.Delete(root, recursive: true);
    }

    private sealed class Farewell : ITestCleanup
    {
        public async Task PrepareInstanceRemovalAsync(Instance instance, CancellationToken cancellationToken)
        {
            await instance.SignalAsync(ProcessSignal.Parse("USR1"), cancellationToken);
            await instance.Parts.Run!.ExitHandled.Task.WaitAsync(cancellationToken);
        }

        public Task<IReadOnlyList<string>> UndoAsync(CancellationToken cancellationToken) => Task.FromResult<IReadOnlyList<string>>([]);

        public Task WaitUntilRecoveredAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
