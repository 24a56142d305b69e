using System.Diagnostics;
using Armadillo.Testing.Tests.Processes;

namespace Armadillo.Testing.Tests.Debugging;

/// <summary>Starts a test host that pauses for a debugger, and runs the commands that it prints, as a user would.</summary>
[Slow]
public sealed class DebuggerPauseTests() : TestsInDirectory("armadillo-tests-")
{
    private const int ServerCount = 4;

    [Fact]
    [Needs("gdb")]
    public async Task A_server_waits_for_the_debugger_before_its_first_instruction()
    {
        using var host = StartHost(nameof(DebuggerPause.BeforeStart));
        var seen = new List<string>();
        for (var number = 0; number < ServerCount; number++)
        {
            Assert.Matches(@"^\[neighbour\] instance-\d \(pid \d+\) waits before its first instruction: \S+misbehaver --listen \d+$", await host.StandardOutput.ReadLineAsync());
            var debug = await ReadCommandAsync(host, "debug it:");
            var go = await ReadCommandAsync(host, "continue:");
            seen.Add(number == 0 ? await RunAsync(debug.Replace("gdb ", "gdb -nx -batch -iex 'set debuginfod enabled off' ", StringComparison.Ordinal)) : await RunAsync(go));
        }

        Assert.Contains($"exec'd {Workbench.MisbehaverPath})", seen[0], StringComparison.Ordinal);
        Assert.StartsWith("up ", await host.StandardOutput.ReadLineAsync(), StringComparison.Ordinal);
        await AssertSucceedsAsync(host);
    }

    [Fact]
    public async Task A_topology_that_is_ready_waits_until_the_user_continues()
    {
        using var host = StartHost(nameof(DebuggerPause.AfterStart));

        Assert.Equal("[neighbour] is ready and waits for a debugger.", await host.StandardOutput.ReadLineAsync());
        for (var number = 1; number <= ServerCount; number++)
        {
            Assert.Matches($@"^  instance-{number} \(pid \d+\): \S+misbehaver --listen \d+$", await host.StandardOutput.ReadLineAsync());
            Assert.Matches(@"^a \.NET program; attach your IDE to process \d+ \(", await ReadCommandAsync(host, "debug it:"));
        }

        await RunAsync(await ReadCommandAsync(host, "continue:"));
        Assert.StartsWith("up ", await host.StandardOutput.ReadLineAsync(), StringComparison.Ordinal);
        await AssertSucceedsAsync(host);
    }

    [Fact]
    public async Task Instructions_do_not_overwrite_output_that_is_redirected_to_a_file()
    {
        // xUnit v3 starts a test program with the argument @@, and does not show the program's own output.
        var file = Path.Combine(Root, "run.log");
        var host = $"{Path.Combine(AppContext.BaseDirectory, "topology-host")} cycles {Root} {Workbench.MisbehaverPath} 1 @@";
        using var run = Process.Start(new ProcessStartInfo("/bin/sh", ["-c", $"{{ echo first; {host}; echo last; }} > {file} 2>&1"])
        {
            Environment = { ["ARMADILLO_PAUSE_FOR_DEBUGGER"] = nameof(DebuggerPause.AfterStart) },
        })!;

        var text = await Workbench.WaitForTextAsync(file, "waits-for-debugger\n");
        await RunAsync(text[(text.IndexOf("continue:", StringComparison.Ordinal) + "continue:".Length)..].Trim());
        await run.WaitForExitAsync();

        Assert.StartsWith("first\n[neighbour] is ready and waits for a debugger.\n", text, StringComparison.Ordinal);
    }

    private Process StartHost(string pause) => Process.Start(
        new ProcessStartInfo(Path.Combine(AppContext.BaseDirectory, "topology-host"), ["cycles", Root, Workbench.MisbehaverPath, "1"])
        {
            RedirectStandardOutput = true,
            Environment = { ["ARMADILLO_PAUSE_FOR_DEBUGGER"] = pause },
        })!;

    private static async Task AssertSucceedsAsync(Process host)
    {
        Assert.Equal("down\n", await host.StandardOutput.ReadToEndAsync());
        await host.WaitForExitAsync();
        Assert.Equal(0, host.ExitCode);
    }

    private static async Task<string> ReadCommandAsync(Process host, string title)
    {
        var line = await host.StandardOutput.ReadLineAsync();
        Assert.StartsWith($"  {title}", line, StringComparison.Ordinal);
        return line![(title.Length + 2)..].Trim();
    }

    private static async Task<string> RunAsync(string command)
    {
        using var shell = Process.Start(new ProcessStartInfo("/bin/sh", ["-c", $"{command} 2>&1"]) { RedirectStandardOutput = true })!;
        return await shell.StandardOutput.ReadToEndAsync();
    }
}
