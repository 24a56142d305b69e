using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Isolation;

[Slow]
public sealed class CleanupTimeoutTests() : TestsInDirectory("armadillo-cleanup-timeout-")
{
    [Fact]
    public async Task A_server_that_the_cleanup_restarts_gets_its_start_timeout()
    {
        var slow = Shell("slow", "[ ! -e started ] || sleep 4; touch started; echo up; exec sleep 1000") with
        {
            Readiness = Condition.LogLine("^up$"),
        };
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        await using var fixture = new ShellFixture(Root, slow) { Options = options => options.CleanupTimeout = TimeSpan.FromSeconds(3) };
        await fixture.StartAsync();
        var scope = await run.BeginAsync(new FakeTest("kills"), typeof(object), [fixture], []);
        await fixture.Topology["slow"].KillAsync();

        Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));

        Assert.Equal(InstanceState.Running, fixture.Topology["slow"].State);
    }

    [Fact]
    public async Task A_cleanup_that_hangs_names_its_step_and_the_setting()
    {
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        await using var fixture = new ShellFixture(Root, Shell("server", "exec sleep 1000"))
        {
            Options = options => options.CleanupTimeout = TimeSpan.FromSeconds(1),
            AddServices = services => services.AddSingleton<ITestCleanup, Hanging>(),
        };
        await fixture.StartAsync();
        var scope = await run.BeginAsync(new FakeTest("passes"), typeof(object), [fixture], []);

        var problem = Assert.Single(await scope.EndAsync(TestOutcome.Passed, null));

        Assert.EndsWith(
            "the recovery of the servers was still in progress after 1 s (Tests:CleanupTimeout).",
            problem.Message,
            StringComparison.Ordinal);
    }

    private sealed class Hanging : ITestCleanup
    {
        public Task WaitUntilRecoveredAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public async Task<IReadOnlyList<string>> UndoAsync(CancellationToken cancellationToken)
        {
            await Task.Delay(Timeout.Infinite, cancellationToken);
            return [];
        }
    }
}
