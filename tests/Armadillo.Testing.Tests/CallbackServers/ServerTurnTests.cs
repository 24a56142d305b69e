using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.Tests.CallbackServers;

public sealed class ServerTurnTests
{
    private readonly object _container = new();

    [Fact]
    public async Task Tests_of_two_fixtures_take_turns_on_a_server_that_both_reset_and_one_test_may_have_both()
    {
        await using var tests = new TestSeries<Servers>(() => new Servers(_container));
        await using var second = tests.Create(() => new Servers(_container));
        await using var unrelated = tests.Create(() => new Servers(new object()));
        await tests.RunAsync(static () => Task.CompletedTask, [tests.Fixture, second]);
        var hasBegun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var mayEnd = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var running = tests.RunAsync(() =>
        {
            hasBegun.SetResult();
            return mayEnd.Task;
        });
        await hasBegun.Task;

        var waiting = tests.RunAsync(() => Task.Run(() => Assert.True(mayEnd.Task.IsCompleted)), [second]);
        await tests.RunAsync(static () => Task.CompletedTask, [unrelated]);
        mayEnd.SetResult();

        await Task.WhenAll(running, waiting);
    }

    private sealed class Servers(object container) : SystemFixture(new CallbackServerSpec(
        "db", _ => Task.FromResult(new StartedServer("127.0.0.1", 1) { Handle = container, Reset = static _ => Task.CompletedTask })));
}
