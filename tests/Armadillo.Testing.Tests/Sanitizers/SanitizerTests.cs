using Armadillo.Testing.Tests.Programs;

namespace Armadillo.Testing.Tests.Sanitizers;

/// <summary>Programs built with sanitizers, run as servers.</summary>
public sealed class SanitizerTests : IAsyncLifetime
{
    private readonly TestServiceContainer _container = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _container.DisposeAsync().AsTask();

    [Theory]
    [InlineData("address", "segfault", "AddressSanitizer: SEGV in write_to_null")]
    [InlineData("address", "double-free", "AddressSanitizer: double-free in free_twice")]
    [InlineData("address", "leak", "LeakSanitizer: leak of 1234 bytes in forget_block")]
    [InlineData("thread", "race", "ThreadSanitizer: data race in count_unlocked")]
    [Needs("g++")]
    public async Task A_report_is_part_of_the_crash_report(string sanitizer, string mode, string expected)
    {
        var crasher = CreateCrasher(sanitizer, mode) with { Readiness = Condition.LogLine("never printed") };

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => _container.Starter.StartAsync(Shells.Topology(crasher)));

        var report = Assert.IsType<InstanceCrashedException>(failure.Problems[0]).Report;
        Assert.StartsWith($"{expected} at crasher.cpp:{Programs.Crasher.GetLineNumber(mode)}", Assert.Single(report.Sanitizers).ToString(), StringComparison.Ordinal);
        Assert.EndsWith($" at crasher.cpp:{Programs.Crasher.GetLineNumber(mode)}", report.Location, StringComparison.Ordinal);
        Assert.Contains(expected, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Needs("g++")]
    public async Task A_sanitizer_error_makes_the_stop_unclean()
    {
        await using var topology = await _container.Starter.StartAsync(Shells.Topology(CreateCrasher("undefined", "overflow", "serve")));
        topology.Events.CurrentTest = "Some_test";

        var stop = await topology["crasher"].StopAsync();

        Assert.Equal(0, stop.Exit?.ExitCode);
        Assert.False(stop.IsClean);
        Assert.Contains($"in overflow_sum at crasher.cpp:{Programs.Crasher.GetLineNumber("overflow")}", stop.ToString(), StringComparison.Ordinal);
        Assert.Equal("Some_test", Assert.Single(topology.SanitizerReports).Test);
    }

    [Fact]
    [Needs("g++", "valgrind")]
    public async Task Valgrind_finds_a_leak_of_a_server()
    {
        await using var topology = await _container.Starter.StartAsync(Shells.Topology(CreateCrasher(null, "leak", "serve").WithWrapper(LaunchWrapper.Valgrind())));

        var stop = await topology["crasher"].StopAsync();

        Assert.Contains(stop.SanitizerReports, report => report.Kind.StartsWith("1,234 bytes", StringComparison.Ordinal) && report.UserCodeFrame?.Function.StartsWith("forget_block", StringComparison.Ordinal) == true);
    }

    [Fact]
    [Needs("g++")]
    public async Task A_missing_wrapper_is_reported()
    {
        var failure = await Assert.ThrowsAsync<SpecException>(() =>
            _container.Starter.StartAsync(Shells.Topology(CreateCrasher(null, "serve").WithWrapper(new LaunchWrapper { Program = "no-such-wrapper" }))));

        Assert.Contains("'no-such-wrapper' of crasher was not found", failure.Message, StringComparison.Ordinal);
    }

    private static InstanceSpec CreateCrasher(string? sanitizer, params string[] modes) => Shells.Shell("crasher", "") with
    {
        Program = Programs.Crasher.Build(sanitizer),
        Arguments = _ => modes,
        Readiness = Condition.LogLine("serving"),
        Stop = new StopSpec { Signal = ProcessSignal.Terminate },
    };
}
