using Armadillo.Testing.Adapters;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Isolation;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Processes;

public sealed class ProcessUsageTests
{
    [Fact]
    [Needs("node")]
    public async Task A_running_server_is_measured_and_a_stopped_one_is_not()
    {
        await using var container = new TestServiceContainer();
        await using var topology = await container.Starter.StartAsync(Topology(ReadyWhenUp(Shell("server", "exec node -e \"global.data = Buffer.alloc(50e6, 1); require('net').createServer().listen(0, '127.0.0.1', () => console.log('up'))\""))));

        var usage = (await topology["server"].MeasureAsync())!;

        Assert.InRange(usage.PrivateMemoryBytes!.Value, 50_000_000, 200_000_000);
        Assert.True(usage.PeakMemoryBytes >= usage.PrivateMemoryBytes);
        Assert.True(usage.ProcessorTime > TimeSpan.Zero);
        Assert.InRange(usage.ThreadCount!.Value, 1, 100);
        Assert.InRange(usage.DescriptorCount!.Value, 4, 100);
        Assert.Equal(new Dictionary<string, int> { ["LISTEN"] = 1 }, usage.Sockets);
        await topology["server"].StopAsync();
        Assert.Null(await topology["server"].MeasureAsync());
    }

    [Fact]
    public async Task A_test_that_leaks_server_descriptors_fails()
    {
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        var root = Directory.CreateTempSubdirectory("armadillo-usage-").FullName;
        var fixture = new ShellFixture(root, ReadyWhenUp(Shell("server", "trap 'exec 3</dev/null 4</dev/null 5</dev/null 6</dev/null 7</dev/null 8</dev/null 9</dev/null; echo opened' USR1; echo up; while :; do sleep 0.05; done")))
        {
            Options = options => options.MaxNewDescriptors = 5,
        };
        await fixture.StartAsync();

        var scope = await run.BeginAsync(new FakeTest("leaks"), typeof(object), [fixture], []);
        await fixture.Topology["server"].SignalAsync(new ProcessSignal(10));
        await fixture.Topology.WaitAsync(Condition.LogLine("opened"), fixture.Topology["server"], TimeSpan.FromSeconds(30));
        var problem = Assert.IsType<DescriptorLeakException>(Assert.Single(await scope.EndAsync(TestOutcome.Passed, null)));

        Assert.Matches("^server had [0-9]+ open descriptors before the test and has [0-9]+ after it", problem.Message);
        await fixture.StopAsync();
        Directory.Delete(root, recursive: true);
    }

    [Fact]
    [Needs("node")]
    public async Task A_test_after_which_a_server_uses_much_more_memory_fails()
    {
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        var root = Directory.CreateTempSubdirectory("armadillo-usage-").FullName;
        var fixture = new ShellFixture(root, ReadyWhenUp(Shell("server", "exec node -e \"process.on('SIGUSR2', () => { global.kept = Buffer.alloc(64 << 20, 1); console.log('grown'); }); setInterval(() => {}, 1000); console.log('up')\"")))
        {
            Options = options => options.MaxNewMemory = 32 << 20,
        };
        await fixture.StartAsync();

        var scope = await run.BeginAsync(new FakeTest("grows"), typeof(object), [fixture], []);
        await fixture.Topology["server"].SignalAsync(new ProcessSignal(12));
        await fixture.Topology.WaitAsync(Condition.LogLine("grown"), fixture.Topology["server"], TimeSpan.FromSeconds(30));
        var problem = Assert.IsType<ResourceGrowthException>(Assert.Single(await scope.EndAsync(TestOutcome.Passed, null)));

        Assert.Matches("^server had [0-9]+ MiB of memory before the test and has [0-9]+ MiB of memory after it.* the option MaxNewMemory is too low", problem.Message);
        await fixture.StopAsync();
        Directory.Delete(root, recursive: true);
    }

    private static InstanceSpec ReadyWhenUp(InstanceSpec instance) => instance with { Readiness = Condition.LogLine("^up$") };
}
