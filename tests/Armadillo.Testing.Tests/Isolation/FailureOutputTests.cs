using System.Text.RegularExpressions;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Programs;
using Microsoft.Extensions.DependencyInjection;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Isolation;

/// <summary>A failed test shows its cause once, in the message or in the output.</summary>
public sealed class FailureOutputTests : IAsyncLifetime
{
    private const string Noise = "for i in $(seq 1 300); do echo peer is unreachable, attempt $i of many; done";

    private readonly string _root = Directory.CreateTempSubdirectory("armadillo-output-").FullName;
    private readonly AssemblyRun _run = new(static _ => { });

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _run.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public async Task The_output_does_not_repeat_the_lines_of_a_crash_message()
    {
        var (message, output) = await FailAsync(CrashAsync, Server("orders", "echo FATAL: no journal"));

        Assert.Contains("| FATAL: no journal", message, StringComparison.Ordinal);
        Assert.DoesNotContain(" logged ", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_output_has_the_lines_before_those_of_a_timeout_and_the_same_lines_of_other_servers()
    {
        const string Script = "echo again; for i in $(seq 1 10); do echo step $i; done; echo again";

        var (message, output) = await FailAsync(TimeOutAsync, Server("prices", Script), Server("orders", Script));

        Assert.Contains("| step 3", message, StringComparison.Ordinal);
        Assert.Matches(@"prices logged 13 lines \(.*\n( \| .*\n){13}--- ", output);
        Assert.Matches(
            @"orders logged 13 lines, here without what the failure message shows .*\n \| again\n \| step 1\n \| step 2\n(?! \|)", output);
    }

    [Fact]
    public async Task The_output_names_the_file_that_has_the_lines()
    {
        var (_, output) = await FailAsync(
            TimeOutAsync, Server("prices", "exec >&2"), Server("stock", "echo one; exec >&2"), Server("orders", "true"));

        Assert.Matches(@"prices logged 1 lines \(.*/prices/log/stderr.log\)", output);
        Assert.Matches(@"stock logged 2 lines \(.*/stock/log\)", output);
    }

    [Fact]
    public async Task After_a_crash_the_output_leaves_long_logs_to_the_bundle_but_keeps_important_lines()
    {
        var noisy = Server("prices", $"echo ERROR lost orders; {Noise}") with
        {
            IsImportantLogLine = static line => line.StartsWith("ERROR", StringComparison.Ordinal),
        };

        var (message, output) = await FailAsync(CrashAsync, Server("orders", $"{Noise}; echo FATAL: no journal"), noisy);

        Assert.Single(Regex.Matches(message + output, @"\| FATAL: no journal"));
        Assert.Contains("| ERROR lost orders", output, StringComparison.Ordinal);
        Assert.InRange(message.Length + output.Length, 1, 3999);
    }

    [Theory]
    [InlineData(LogSliceMode.Always, true)]
    [InlineData(LogSliceMode.OnFailure, false)]
    public async Task The_logs_are_not_shortened_when_they_are_asked_for_or_there_is_no_bundle(LogSliceMode mode, bool hasBundle)
    {
        var (_, output) = await FailAsync(
            CrashAsync, options => (options.LogSlices, options.FailureBundles) = (mode, hasBundle), Server("orders", Noise));

        Assert.Contains("attempt 1 of many", output, StringComparison.Ordinal);
        Assert.Equal(mode == LogSliceMode.Always, output.Contains("attempt 300 of many", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(LogSliceMode.OnFailure, true, false, false)]
    [InlineData(LogSliceMode.OnFailure, true, true, true)]
    [InlineData(LogSliceMode.OnFailure, false, false, true)]
    [InlineData(LogSliceMode.Always, true, false, true)]
    public async Task Routine_lines_of_healthy_servers_are_left_to_the_bundle(LogSliceMode mode, bool hasBundle, bool crashes, bool isShown)
    {
        var prices = Server("prices", "echo INFO accepted; echo WARN slow") with
        {
            IsRoutineLogLine = static line => line.StartsWith("INFO", StringComparison.Ordinal),
        };

        var (_, output) = await FailAsync(
            crashes ? CrashAsync : TimeOutAsync,
            options => (options.LogSlices, options.FailureBundles) = (mode, hasBundle),
            Server("orders", "true"),
            prices);

        Assert.Contains("| WARN slow", output, StringComparison.Ordinal);
        Assert.Equal(isShown, output.Contains("| INFO accepted", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_logs_are_not_shortened_when_only_they_can_name_the_cause()
    {
        var (_, output) = await FailAsync(static _ => throw new InvalidOperationException("500"), Server("orders", Noise));

        Assert.Equal(300, Regex.Count(output, "of many"));
    }

    [Theory]
    [InlineData(" 1: 0xb78db3 write_to_null(int) [/usr/bin/server]", 0)]
    [InlineData("#1  0x000055e2387a9718 in write_to_null (index=7)", 0)]
    [InlineData("./server(write_to_null+0x1d)[0x55e2387a9718]", 0)]
    [InlineData(" 1: 0xb78db3 write_to_null_later(int) [/usr/bin/server]", 1)]
    [Needs("g++")]
    public async Task A_native_stack_in_the_log_is_left_out_if_it_is_that_of_the_crashed_thread(string frame, int count)
    {
        var script = $"echo storing order 7; echo '{frame}'; echo done; exec {Crasher.Build()} segfault";

        var (message, output) = await FailAsync(WaitForCrashAsync, Server("orders", script));

        Assert.Contains("#0 write_to_null", message, StringComparison.Ordinal);
        Assert.Contains("| storing order 7", message, StringComparison.Ordinal);
        Assert.Equal(count, Regex.Count(message + output, Regex.Escape($"| {frame}")));
    }

    /// <summary>Runs its script when the test has begun.</summary>
    private static InstanceSpec Server(string name, string script) =>
        Shell(name, $"until [ -e go ]; do sleep 0.02; done; {script}; echo done; exec sleep 1000");

    private static async Task CrashAsync(Topology topology)
    {
        await topology["orders"].SignalAsync(ProcessSignal.Kill);
        await WaitForCrashAsync(topology);
    }

    private static Task WaitForCrashAsync(Topology topology) => topology.CancelOnCrashAsync(token => Task.Delay(Timeout.Infinite, token));

    private static Task TimeOutAsync(Topology topology) =>
        topology.WaitAsync(Condition.LogLine("never"), topology["orders"], TimeSpan.FromMilliseconds(1));

    private Task<(string Message, string Output)> FailAsync(Func<Topology, Task> bodyAsync, params InstanceSpec[] servers) =>
        FailAsync(bodyAsync, static _ => { }, servers);

    private async Task<(string Message, string Output)> FailAsync(
        Func<Topology, Task> bodyAsync, Action<TestOptions> configure, params InstanceSpec[] servers)
    {
        using var entered = _run.Enter();
        await using var fixture = new ShellFixture(_root, servers)
        {
            Options = options =>
            {
                (options.FailureBundles, options.BundleDirectory) = (true, Path.Combine(_root, "bundles"));
                configure(options);
            },
            AddServices = static services =>
                services.Configure<ArmadilloOptions>(options => options.Crashes.StackTimeout = TimeSpan.FromMinutes(1)),
        };
        await fixture.StartAsync();
        var test = new FakeTest("fails");
        var scope = await _run.BeginAsync(test, typeof(object), [fixture], []);
        var failure = await Record.ExceptionAsync(async () =>
        {
            foreach (var server in fixture.Topology.Instances)
            {
                await File.WriteAllTextAsync(Path.Combine(server.Directories.Root, "go"), "");
                await fixture.Topology.WaitAsync(Condition.LogLine("^done$"), server, TimeSpan.FromMinutes(1));
            }

            await bodyAsync(fixture.Topology);
        });

        Assert.Empty(await scope.EndAsync(TestOutcome.Failed, failure));
        return (failure.Message, test.Output);
    }
}
