using Armadillo.Testing.Tests.Programs;

namespace Armadillo.Testing.Tests.Diagnostics;

/// <summary>Reads stacks of crashes on a machine that writes no core files.</summary>
public sealed class AttachedDebuggerTests : IAsyncLifetime
{
    private readonly TestServiceContainer _container =
        TestServiceContainer.WithStacks(options => (options.Crashes.AttachDebugger, options.Crashes.MaxCoreBytes) = (true, 0));

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _container.DisposeAsync().AsTask();

    [Theory]
    [InlineData("segfault", "write_to_null")]
    [InlineData("abort", "give_up")]
    [Needs("g++", "gdb")]
    public async Task A_crash_is_reported_with_function_and_line(string mode, string function)
    {
        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => _container.Starter.StartAsync(Shells.Topology(CreateCrasher(mode, "never printed"))));

        var report = Assert.IsType<InstanceCrashedException>(failure.Problems[0]).Report;
        Assert.Equal($"{function} at crasher.cpp:{Programs.Crasher.GetLineNumber(mode)}", report.Location);
        Assert.False(report.Exit.CoreDumped);
        Assert.Equal("attached debugger", report.Stacks?.Source);
    }

    [Fact]
    [Needs("g++", "gdb")]
    public async Task A_server_stops_cleanly_but_cannot_be_suspended()
    {
        await using var topology = await _container.Starter.StartAsync(Shells.Topology(CreateCrasher("serve", "serving")));

        var failure = await Assert.ThrowsAsync<InstanceStateException>(() => topology["crasher"].SuspendAsync());
        var stop = await topology.StopAsync();

        Assert.Contains("Crashes:AttachDebugger", failure.Message, StringComparison.Ordinal);
        Assert.True(stop.IsClean, stop.Instances[0].ToString());
    }

    private static InstanceSpec CreateCrasher(string mode, string ready) => Shells.Shell("crasher", "") with
    {
        Program = Programs.Crasher.Build(),
        Arguments = _ => [mode],
        Readiness = Condition.LogLine(ready),
    };
}
