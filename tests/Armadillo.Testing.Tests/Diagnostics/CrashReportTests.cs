using System.Text.Json.Nodes;
using Armadillo.Testing.Stacks;
using Armadillo.Testing.Tests.Programs;

namespace Armadillo.Testing.Tests.Diagnostics;

/// <summary>Crash reports of a C++ program that fails in various ways.</summary>
public sealed class CrashReportTests : IAsyncLifetime
{
    private readonly TestServiceContainer _container = TestServiceContainer.WithStacks();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _container.DisposeAsync().AsTask();

    [Theory]
    [InlineData("segfault", "SIGSEGV", "write_to_null")]
    [InlineData("abort", "SIGABRT", "give_up")]
    [InlineData("assert", "SIGABRT", "void check_size(int)")]
    [InlineData("terminate", "SIGABRT", "load_settings")]
    [InlineData("double-free", "SIGABRT", "free_twice")]
    [Needs("g++", "gdb")]
    public async Task A_crash_is_reported_with_its_function_and_line(string mode, string signal, string function)
    {
        var report = await CrashAsync(mode);

        Assert.Equal($"{function} at crasher.cpp:{Crasher.GetLineNumber(mode)}", report.Location);
        Assert.Contains($"crashed: killed by {signal}, core dumped in {report.Location} (", new InstanceCrashedException(report).Message, StringComparison.Ordinal);
        Assert.Equal(Crasher.GetLineNumber(mode), report.Stacks?.CrashedThread?.UserCodeFrame?.Line);
        Assert.True(File.Exists(report.CoreFile));
    }

    [Fact]
    [Needs("g++", "gdb")]
    public async Task The_crashed_thread_is_identified_among_many()
    {
        var report = await CrashAsync("segfault");

        var line = Assert.Single(report.LastLines, line => line.Text.StartsWith("thread 7 is ", StringComparison.Ordinal)).Text;
        Assert.Equal(int.Parse(line["thread 7 is ".Length..]), report.Stacks!.CrashedThread!.ThreadId);
        Assert.Equal(21, report.Stacks.Threads.Count);
        Assert.Equal(19, report.Stacks.Threads.Count(thread => thread.UserCodeFrame?.Function == "wait_for_work"));
        Assert.DoesNotContain("idle:", new InstanceCrashedException(report).Message, StringComparison.Ordinal);
    }

    [Fact]
    [Needs("g++", "gdb")]
    public async Task A_stack_overflow_is_explained()
    {
        var report = await CrashAsync("stack-overflow");

        Assert.StartsWith("descend at crasher.cpp:", report.Location, StringComparison.Ordinal);
        Assert.Equal(Crasher.GetLineNumber("stack-overflow"), report.Stacks!.CrashedThread!.Frames[1].Line);
        Assert.Contains("hint: descend calls itself endlessly", report.ToText(), StringComparison.Ordinal);
    }

    [Fact]
    [Needs("g++", "gdb")]
    public async Task A_report_can_be_written_as_JSON()
    {
        var report = await CrashAsync("abort");

        var json = JsonNode.Parse(report.ToJson())!;
        Assert.Equal(("crasher", "SIGABRT", report.Location), (json["instance"]!.GetValue<string>(), json["exit"]!["signal"]!.GetValue<string>(), json["location"]!.GetValue<string>()));
        Assert.Equal("gdb", json["stacks"]!["tool"]!.GetValue<string>());
    }

    [Fact]
    [Needs("g++")]
    public async Task The_restart_command_contains_no_secrets()
    {
        var report = await CrashAsync("abort", spec => spec with { Environment = _ => [new("DB_PASSWORD", "hunter2"), new("COLOUR", "dark red")] });

        Assert.Contains("COLOUR='dark red' DB_PASSWORD=... ", report.RestartCommand, StringComparison.Ordinal);
        Assert.EndsWith($"{Crasher.Build()} abort", report.RestartCommand, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", report.ToJson(), StringComparison.Ordinal);
    }

    [Fact]
    [Needs("g++", "gdb")]
    public async Task A_crashed_child_process_explains_the_exit_of_its_parent()
    {
        var report = await CrashAsync("", spec => spec with { Program = "/bin/sh", Arguments = _ => ["-c", $"{Crasher.Build()} abort; exit 1"] });

        Assert.Equal(1, report.Exit.ExitCode);
        Assert.Equal($"give_up at crasher.cpp:{Crasher.GetLineNumber("abort")}", report.Location);
        Assert.Contains($"its child process {report.Stacks!.Pid} crashed:", report.ToText(), StringComparison.Ordinal);
    }

    [Fact]
    [Needs("g++")]
    public async Task Without_a_core_file_the_report_does_not_wait_for_a_debugger()
    {
        var report = await CrashAsync("segfault", spec => spec with { Limits = spec.Limits with { CoreBytes = 0 } });

        // Even a search for stacks that finds nothing leaves a result, which says why.
        Assert.Null(report.Stacks);
        Assert.False(report.Exit.CoreDumped);
        Assert.Null(report.CoreFile);
    }

    private async Task<CrashReport> CrashAsync(string mode, Func<InstanceSpec, InstanceSpec>? change = null)
    {
        var crasher = Shells.Shell("crasher", "") with { Program = Crasher.Build(), Arguments = _ => [mode], Readiness = Condition.LogLine("never printed") };
        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => _container.Starter.StartAsync(Shells.Topology(change?.Invoke(crasher) ?? crasher)));
        return Assert.IsType<InstanceCrashedException>(failure.Problems[0]).Report;
    }
}
