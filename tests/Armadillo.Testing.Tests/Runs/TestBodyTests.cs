using Armadillo.Testing.Runs;
using Armadillo.Testing.Tests.Isolation;
using Armadillo.Testing.Tests.Processes;
using Armadillo.Testing.Tests.Time;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Runs;

public sealed class TestBodyTests : IAsyncLifetime
{
    private readonly TestServiceContainer _container = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _container.DisposeAsync().AsTask();

    [Fact]
    public async Task A_crash_that_is_accepted_within_the_grace_period_does_not_end_the_test_but_the_next_one_does()
    {
        await using var topology = await _container.Starter.StartAsync(
            Topology(Shell("accepted", "exec sleep 1000"), Shell("unaccepted", "exec sleep 1000")));
        var time = new ManualTime();
        var body = new TaskCompletionSource();
        var test = new TestBody(body.Task, new FakeTest("test"), new Topologies([topology]), time).WaitAsync(cancel: body.SetCanceled);

        await CrashAsync("accepted");
        topology.CrashReports.Accept();
        time.FireNextTimer();
        await CrashAsync("unaccepted");
        time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal("unaccepted", (await Assert.ThrowsAsync<InstanceCrashedException>(() => test)).Report.Instance);

        async Task CrashAsync(string name)
        {
            await topology[name].SignalAsync(ProcessSignal.Kill);
            await Workbench.WaitUntilAsync(() => time.ActiveTimerCount == 1 || test.IsCompleted, "the grace period did not begin");
        }
    }

    private sealed record Topologies(IReadOnlyList<Topology> Current) : ITestTopologies
    {
        public Task Added { get; } = new TaskCompletionSource().Task;
    }
}
