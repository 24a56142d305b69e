using Armadillo.Testing.Misbehaver;
using Armadillo.Testing.Tests.Processes;
using Armadillo.Testing.Tests.Time;

namespace Armadillo.Testing.Tests.Diagnostics;

/// <summary>Compares the complete text of failure messages.</summary>
public sealed class MessageTests : IAsyncLifetime
{
    private readonly TestServiceContainer _container = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _container.DisposeAsync().AsTask();

    [Fact]
    [Slow]
    public async Task A_start_that_timed_out()
    {
        var late = Shell("late", "echo still thinking; exec sleep 1000") with
        {
            Readiness = Condition.All(Condition.LogLine("never printed"), Condition.Launched),
        };

        var failure = await GrowingTimeout.ThrowsAsync<TopologyStartException>(
            TimeSpan.FromSeconds(2),
            timeout => _container.Starter.StartAsync(Spec(Shell("good", "sleep 1000"), late with { StartTimeout = timeout })),
            "1 lines, none matches",
            "good +Running");

        AssertGolden(
            """
            Topology 'golden' could not be started: start of late: timed out after <t> s waiting for: a log line matches /never printed/ and the process is launched
              last check (<t> s ago):
                [ ] a log line matches /never printed/ and the process is launched
                    [ ] a log line matches /never printed/: 1 lines, none matches
                    [x] the process is launched: launched
              instances:
                good  Running    -                pid <n>
                late  Starting   -                pid <n>
              last log lines of late:
                | still thinking
              limit: the StartTimeout of late, times TimeoutMultiplier
              hint: on a slow machine or with a sanitizer build, raise the option TimeoutMultiplier; otherwise read the logs in the directory below.
              command line: /bin/sh -c 'echo still thinking; exec sleep 1000'
              artifacts: <dir>
            """,
            failure.Message,
            failure.Directory);
    }

    [Fact]
    public async Task An_instance_that_exited_during_the_start()
    {
        var spec = Spec(Shell("doomed", "echo reading; echo 'ERROR bad option' >&2; exit 3") with
        {
            Readiness = Condition.LogLine("up"),
            ExplainExit = exit => exit.ExitCode == 3 ? "invalid option" : null,
        });

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => _container.Starter.StartAsync(spec));

        var lines = GoldenText.Normalize(failure.Message, failure.Directory).Split('\n');
        Assert.Equal(
            [
                "Topology 'golden' could not be started: doomed (pid <n>) crashed: exit code 3 (invalid option), <t> s after its launch",
                "  last log lines:",
            ],
            lines[..2]);

        // The order of lines from different streams is undefined.
        Assert.Equal(["    | ERROR bad option", "    | reading"], lines[2..4].Order(StringComparer.Ordinal));
        Assert.Equal(
            [
                "  hint: run the command line below in a shell to see it fail by itself.",
                "  artifacts: <dir>/doomed",
                "  server: the golden server",
                "  command line: /bin/sh -c 'echo reading; echo '\\''ERROR bad option'\\'' >&2; exit 3'",
            ],
            lines[4..]);

        // Test frameworks print inner exceptions too.
        Assert.Null(failure.InnerException);
    }

    [Fact]
    public async Task A_crash_during_a_test()
    {
        await using var topology = await _container.Starter.StartAsync(Spec(Shell("victim", "echo one; echo two; exec sleep 1000") with { Readiness = Condition.LogLine("two") }));
        topology.Events.CurrentTest = "Some_test";

        await topology["victim"].SignalAsync(ProcessSignal.Kill);
        var crash = await Assert.ThrowsAsync<InstanceCrashedException>(() => topology.CancelOnCrashAsync(token => Task.Delay(TimeSpan.FromMinutes(5), token)));

        AssertGolden(
            """
            victim (pid <n>) crashed: killed by SIGKILL (killed from outside, or by the kernel when memory ran out), <t> s after its launch
              last log lines:
                | one
                | two
              hint: if nobody killed it, the kernel's log names it: dmesg | grep -i 'killed process'.
              artifacts: <dir>/victim
              server: the golden server, during Some_test
              command line: /bin/sh -c 'echo one; echo two; exec sleep 1000'
            """,
            crash.Message,
            topology.Workspace.Directory);
    }

    [Fact]
    public async Task The_multiplier_cures_a_slow_start_and_is_not_advised_for_a_condition_of_the_test()
    {
        await using var patient = new TestServiceContainer(options => options.TimeoutMultiplier = 100);
        var late = Shell("late", "sleep 1; echo ready; exec sleep 1000") with
        {
            Readiness = Condition.LogLine("ready"),
            StartTimeout = TimeSpan.FromMilliseconds(500),
        };
        await using var topology = await patient.Starter.StartAsync(Spec(late));

        var failure = await Assert.ThrowsAsync<WaitTimeoutException>(
            () => topology.WaitForAsync("the order is paid", _ => Task.FromResult(false), timeout: TimeSpan.FromMilliseconds(1)));

        Assert.Contains("hint: all instances run", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wait_for_a_suspended_instance()
    {
        var web = Shell("web", "") with { Program = Workbench.MisbehaverPath, Arguments = plan => ["--http", $"{plan.Self.Port}"], Ports = [PortSpec.Main], Readiness = Condition.Http("/") };
        await using var topology = await _container.Starter.StartAsync(Spec(web));
        await topology["web"].SuspendAsync();

        var failure = await Assert.ThrowsAsync<WaitTimeoutException>(() => topology.WaitAsync(Condition.Http("/health"), topology["web"], TimeSpan.FromMilliseconds(300)));

        AssertGolden(
            """
            wait for web: timed out after <t> s waiting for: HTTP GET /health answers 200
              last check (<t> s ago):
                [ ] HTTP GET /health answers 200: no answer to the last check
              instances:
                web  Suspended  127.0.0.1:<port>  pid <n>
              last log lines of web:
                | listening on <port>
              limit: the timeout of this wait, times TimeoutMultiplier
              hint: web is suspended; it answers again after ResumeAsync.
              artifacts: <dir>
            """,
            failure.Message.Replace($"listening on {topology["web"].Endpoint!.Port}", "listening on <port>", StringComparison.Ordinal),
            topology.Workspace.Directory);
        await topology["web"].ResumeAsync();
        await topology.WaitAsync(Condition.Http("/health"), topology["web"], TimeSpan.FromMinutes(1));
    }

    [Fact]
    public async Task Important_lines_that_scrolled_away_are_shown_separately()
    {
        await using var topology = await _container.Starter.StartAsync(Spec(
            Shell("noisy", "echo ERROR early; for i in $(seq 1 60); do echo line $i; done; echo done; exec sleep 1000") with
            {
                Readiness = Condition.LogLine("done"),
                IsImportantLogLine = line => line.StartsWith("ERROR", StringComparison.Ordinal),
            }));

        await topology["noisy"].SignalAsync(ProcessSignal.Kill);
        var crash = await Assert.ThrowsAsync<InstanceCrashedException>(() => topology.CancelOnCrashAsync(token => Task.Delay(TimeSpan.FromMinutes(5), token)));

        Assert.Equal("ERROR early", Assert.Single(crash.Report.ImportantLines).Text);
        Assert.Equal(30, crash.Report.LastLines.Count);
        var text = crash.Report.ToText(2).ReplaceLineEndings("\n");
        Assert.Contains("  important log lines:\n    | ERROR early\n  last log lines:\n    | line 60\n    | done\n", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_crash_report_says_when_the_instance_logged_nothing()
    {
        await using var topology = await _container.Starter.StartAsync(Spec(Shell("mute", "exec sleep 1000")));

        await topology["mute"].SignalAsync(ProcessSignal.Terminate);
        var crash = await Assert.ThrowsAsync<InstanceCrashedException>(() => topology.CancelOnCrashAsync(token => Task.Delay(TimeSpan.FromMinutes(5), token)));

        Assert.Contains("crashed: killed by SIGTERM (ended from outside)", crash.Message, StringComparison.Ordinal);
        Assert.Contains("it wrote no log line", crash.Message, StringComparison.Ordinal);
    }

    private static void AssertGolden(string expected, string message, string directory) =>
        Assert.Equal(expected.ReplaceLineEndings("\n"), GoldenText.Normalize(message, directory));

    private static TopologySpec Spec(params InstanceSpec[] instances) => new() { Name = "golden", ServerDescription = "the golden server", Instances = instances };

    private static InstanceSpec Shell(string name, string script) => new()
    {
        Name = name,
        Role = "shell",
        Program = "/bin/sh",
        Arguments = _ => ["-c", script],
        Ports = [],
        Stop = new StopSpec { IsSignalExitClean = true },
    };
}
