using Armadillo.Testing.Events;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Topologies;

public sealed class AcceptedCrashTests : IAsyncLifetime
{
    private readonly TestServiceContainer _container = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _container.DisposeAsync().AsTask();

    [Fact]
    public async Task A_crash_can_be_accepted_and_the_server_restarted_before_the_report_is_ready()
    {
        await using var topology = await _container.Starter.StartAsync(Topology(Shell("victim", "exec sleep 1000")));
        var victim = topology["victim"];
        var crashedPid = victim.ProcessId;
        var restart = new TaskCompletionSource<Task>(TaskCreationOptions.RunContinuationsAsynchronously);

        // Details are collected while the report is being made.
        topology.CrashReports.AddDetails(_ =>
        {
            topology.CrashReports.Accept();
            restart.SetResult(victim.RestartAsync());
            return [];
        });

        await victim.SignalAsync(ProcessSignal.Kill);
        await await restart.Task;

        Assert.Equal(crashedPid, Assert.Single(topology.CrashReports.All).Process.Pid);
        Assert.Null(topology.CrashReports.FirstUnaccepted);
        Assert.Equal(InstanceState.Running, victim.State);
    }

    [Fact]
    public async Task Accepting_does_not_cover_a_later_crash()
    {
        await using var topology = await _container.Starter.StartAsync(Topology(Shell("victim", "exec sleep 1000")));
        var pendingAtEvent = new TaskCompletionSource<CrashReport?>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var subscription = topology.Events.Subscribe(happened =>
        {
            if (happened is InstanceCrashed)
            {
                pendingAtEvent.SetResult(topology.CrashReports.FirstUnaccepted);
            }
        });

        topology.CrashReports.Accept();
        await topology["victim"].SignalAsync(ProcessSignal.Kill);

        Assert.Equal("victim", (await pendingAtEvent.Task)?.Instance);
    }
}
