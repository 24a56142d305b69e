using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Stacks;

/// <summary>
/// gdb attached to a server from its first instruction to its end, for machines whose kernel writes no core files. When a signal is about to end
/// the server, it prints the stacks and lets the signal through.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "WaitForExitAsync disposes the token source.")]
internal sealed class AttachedDebugger
{
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(10);
    private readonly CancellationTokenSource _endSource;
    private readonly Task<ToolRun> _run;
    private readonly TimeProvider _time;
    private readonly int _pid;

    /// <param name="runner">Runs gdb.</param>
    /// <param name="pid">The process, which is held until <paramref name="holdFile"/> is deleted.</param>
    /// <param name="holdFile">Path of that file.</param>
    internal AttachedDebugger(ToolRunner runner, int pid, string holdFile)
    {
        (_time, _pid) = (runner.Time, pid);
        _endSource = new CancellationTokenSource(Timeout.InfiniteTimeSpan, _time);
        _run = RunAsync(runner, pid, holdFile, _endSource.Token);
    }

    /// <summary>Waits until gdb has ended after its server, because its files are in a directory that may be deleted next.</summary>
    internal async Task WaitForExitAsync()
    {
        _endSource.CancelAfter(EndTimeout);
        await ((Task)_run).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _endSource.Dispose();
    }

    /// <summary>Returns what gdb printed when the server ended.</summary>
    internal async Task<ProcessStacks> ReadAsync()
    {
        var began = _time.GetTimestamp();
        var stacks = new ProcessStacks { Source = "attached debugger", Pid = _pid, Tool = "gdb" };
        try
        {
            var run = await _run.ConfigureAwait(false);
            var threads = GdbOutput.Parse(run.Output, hasCrashed: true);
            return stacks with { Threads = threads, Duration = _time.GetElapsedTime(began), Problems = threads.Count > 0 ? [] : [$"the attached gdb printed no stacks: {run.Problem}"] };
        }
        catch (Exception e) when (ToolRunner.IsToolFailure(e) || e is OperationCanceledException)
        {
            return stacks with { Duration = _time.GetElapsedTime(began), Problems = [$"the attached gdb could not be used: {e.Message}"] };
        }
    }

    private static async Task<ToolRun> RunAsync(ToolRunner runner, int pid, string holdFile, CancellationToken cancellationToken)
    {
        try
        {
            var gdb = SearchPath.Find("gdb") ?? throw new InvalidOperationException("gdb was not found; install it, or turn the option Crashes:AttachDebugger off");
            var pidText = pid.ToString(CultureInfo.InvariantCulture);
            string[] commands =
            [
                // Servers use signals for their own purposes; only these end them.
                "handle all nostop noprint pass", "handle SIGINT nostop noprint pass", "handle SIGSEGV SIGABRT SIGBUS SIGFPE SIGILL SIGSYS stop print pass",
                $"shell rm {ShellText.Quote(holdFile)}", "continue", "thread", .. StackTool.GdbBacktraceCommands, "detach",
            ];
            string[] arguments =
            [
                .. StackTool.GdbOptions, .. StackTool.GetGdbAttachOptions(pid), .. commands.SelectMany(command => new[] { "-ex", command }),
            ];
            return await runner.RunAsync($"attached-{pidText}.gdb", gdb, arguments, Timeout.InfiniteTimeSpan, cancellationToken)
                .ConfigureAwait(false);
        }
        finally
        {
            // The server must run even without gdb.
            File.Delete(holdFile);
        }
    }
}
