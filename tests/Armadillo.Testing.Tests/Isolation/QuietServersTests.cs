using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Isolation;

/// <summary>The option WaitUntilQuiet.</summary>
public sealed class QuietServersTests
{
    [Fact]
    public async Task A_test_begins_when_the_servers_have_nothing_left_to_do()
    {
        var root = Directory.CreateTempSubdirectory("armadillo-quiet-").FullName;
        await using (var run = new AssemblyRun(static _ => { }))
        {
            using var entered = run.Enter();
            var work = new ServerWork();
            var fixture = new ShellFixture(root, Shells.Shell("busy", "exec sleep 1000"))
            {
                Options = options => options.WaitUntilQuiet = true,
                AddServices = services => services.AddSingleton<ITestCleanup>(work),
            };
            await fixture.StartAsync();

            var begin = run.BeginAsync(new FakeTest("patient"), typeof(object), [fixture], []);
            Assert.Same(work.IsAwaited.Task, await Task.WhenAny(work.IsAwaited.Task, begin));
            Assert.False(begin.IsCompleted);
            work.IsDone.SetResult();

            Assert.Empty(await (await begin).EndAsync(TestOutcome.Passed, null));
            await fixture.StopAsync();
        }

        Directory.Delete(root, recursive: true);
    }

    private sealed class ServerWork : ITestCleanup
    {
        public TaskCompletionSource IsAwaited { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource IsDone { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task WaitUntilQuietAsync(CancellationToken cancellationToken)
        {
            IsAwaited.TrySetResult();
            return IsDone.Task.WaitAsync(cancellationToken);
        }

        public Task<IReadOnlyList<string>> UndoAsync(CancellationToken cancellationToken) => Task.FromResult<IReadOnlyList<string>>([]);

        public Task WaitUntilRecoveredAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
