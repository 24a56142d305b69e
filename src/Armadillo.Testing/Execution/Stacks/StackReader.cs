using System.Globalization;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Stacks;

/// <summary>
/// Gets the stacks of a process from the first debugger that this machine has. Does not throw when a debugger fails, a core file is unusable or a
/// permission is missing: the result lists the problems. The launcher starts the debugger, so it cannot outlive the test host.
/// </summary>
internal sealed class StackReader(IProcessLauncher launcher, TimeProvider time, IReadOnlyList<StackTool>? tools = null)
{
    /// <summary>Reads the stacks of a process that left a core file.</summary>
    /// <param name="pid">The process.</param>
    /// <param name="launchTime">When it was launched. Older core files belong to others with the same pid.</param>
    /// <param name="workingDirectory">Where it ran.</param>
    /// <param name="directories">Receives the core file from the working directory, and a log file with everything that the debugger printed.</param>
    /// <param name="movesCore">Whether the core file is known to be ours, so that it may leave the working directory.</param>
    /// <param name="timeout">For waiting for the file and reading it.</param>
    /// <param name="cancellationToken">Ends the reading.</param>
    internal async Task<(string? Core, ProcessStacks Stacks)> ReadCoreAsync(
        int pid,
        DateTimeOffset launchTime,
        string workingDirectory,
        InstanceDirectories directories,
        bool movesCore,
        TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        var startTimestamp = time.GetTimestamp();
        TimeSpan Remaining() => timeout - time.GetElapsedTime(startTimestamp) is var remaining && remaining > TimeSpan.Zero ? remaining : TimeSpan.FromMilliseconds(1);

        var runner = new ToolRunner(launcher, time, directories.Log);
        var found = await CoreFinder.FindAsync(pid, launchTime, workingDirectory, timeout, time, cancellationToken).ConfigureAwait(false);
        if (found.Path is { } compressed && CompressedCore.IsCompressed(compressed))
        {
            found = await CompressedCore.DecompressAsync(runner, compressed, pid, directories, Remaining(), cancellationToken)
                .ConfigureAwait(false);
        }

        if (found.Path is not { } path || found.Program is not { } program)
        {
            return (found.Path, new ProcessStacks { Source = "core file", Problems = found.Problem is { } reason ? [reason] : [], Duration = time.GetElapsedTime(startTimestamp) });
        }

        if (movesCore)
        {
            path = CoreFinder.MoveCore(path, workingDirectory, directories.Root, pid);
        }

        var target = new Target(pid, path, File.Exists(program) ? program : null);
        var stacks = await ReadAsync(runner, target, Remaining(), cancellationToken).ConfigureAwait(false);
        return (path, stacks with
        {
            Duration = time.GetElapsedTime(startTimestamp),
            Problems = found.Problem is null ? stacks.Problems : [found.Problem, .. stacks.Problems],
        });
    }

    /// <summary>Reads the stacks of a running process, which is paused meanwhile.</summary>
    internal Task<ProcessStacks> ReadLiveAsync(int pid, string logDirectory, TimeSpan timeout, CancellationToken cancellationToken) =>
        ReadAsync(new ToolRunner(launcher, time, logDirectory), new Target(pid), timeout, cancellationToken);

    /// <summary>Reads where one of the tests in this process is. Other debuggers than dotnet-dump would show only the runtime.</summary>
    /// <param name="method">Name of the test method, with its class.</param>
    /// <param name="logDirectory">Receives what the debugger prints.</param>
    /// <param name="timeout">For reading it.</param>
    /// <returns><see langword="null"/> when the method is no longer running.</returns>
    internal async Task<ProcessStacks?> ReadTestAsync(string method, string logDirectory, TimeSpan timeout)
    {
        var (threads, problem) = await new ManagedStackReader(new ToolRunner(launcher, time, logDirectory))
            .ReadAsync(null, Environment.ProcessId, timeout, CancellationToken.None).ConfigureAwait(false);

        // Every test that hangs waits for something, so the wait itself says nothing.
        threads = [.. threads.Where(thread => thread.Frames.Any(frame => frame.Function.StartsWith(method, StringComparison.Ordinal)))
            .Select(thread => thread with { Frames = [.. thread.Frames.SkipWhile(IsWait)] })];
        return threads.Count == 0 && problem is null ? null : new ProcessStacks
        {
            Source = "live process",
            Pid = Environment.ProcessId,
            Tool = ManagedStackReader.Tool,
            Threads = threads,
            Problems = problem is null ? [] : [problem],
        };

        static bool IsWait(StackFrame frame) => frame.Function.StartsWith("System.Threading.", StringComparison.Ordinal);
    }

    private async Task<ProcessStacks> ReadAsync(ToolRunner runner, Target target, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var problems = new List<string>();
        var startTimestamp = time.GetTimestamp();
        if (ManagedStackReader.IsManaged(target.Core, target.Pid))
        {
            var (threads, problem) = await new ManagedStackReader(runner)
                .ReadAsync(target.Core, target.Pid, timeout / 2, cancellationToken).ConfigureAwait(false);
            if (problem is not null)
            {
                problems.Add(problem);
            }

            if (threads.Count > 0)
            {
                return CreateResult() with { Pid = target.Pid, Tool = ManagedStackReader.Tool, Threads = threads };
            }
        }

        foreach (var tool in tools ?? StackTool.All)
        {
            var remaining = timeout - time.GetElapsedTime(startTimestamp);
            var (threads, problem) = await RunAsync(runner, tool, target, remaining, cancellationToken).ConfigureAwait(false);
            if (problem is not null)
            {
                problems.Add(problem);
            }

            if (threads.Count > 0)
            {
                return CreateResult() with { Pid = target.Pid, Tool = tool.Name, Threads = threads };
            }
        }

        if (problems.Count == 0)
        {
            problems.Add("no debugger was found; install gdb, elfutils or lldb to get stacks");
        }

        return CreateResult();

        ProcessStacks CreateResult() => new()
        {
            Source = target.Core is null ? "live process" : "core file",
            Duration = time.GetElapsedTime(startTimestamp),
            Problems = problems,
        };
    }

    /// <returns>Neither threads nor a problem when the debugger is not installed.</returns>
    private static async Task<(List<ThreadBacktrace> Threads, string? Problem)> RunAsync(
        ToolRunner runner, StackTool tool, Target target, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (SearchPath.Find(tool.Name) is not { } path)
        {
            return ([], null);
        }

        if (timeout <= TimeSpan.Zero)
        {
            return ([], $"no time was left for {tool.Name}");
        }

        try
        {
            var name = string.Create(CultureInfo.InvariantCulture, $"stacks-{target.Pid}.{Path.GetFileName(tool.Name)}");
            string[] arguments = [.. tool.Arguments(target.Program, target.Core, target.Pid)];
            var run = await runner.RunAsync(name, path, arguments, timeout, cancellationToken).ConfigureAwait(false);
            var threads = tool.Parse(run.Output, target.Core is not null);
            if (!run.ExitedInTime)
            {
                var seconds = timeout.TotalSeconds.ToString("0.#", CultureInfo.InvariantCulture);
                return (threads, $"{tool.Name} was killed after {seconds} s, so stacks may be missing");
            }

            return (threads, threads.Count > 0 ? null : $"{tool.Name} printed no stacks: {run.Problem}");
        }
        catch (Exception e) when (ToolRunner.IsToolFailure(e))
        {
            return ([], $"{tool.Name} could not be used: {e.Message}");
        }
    }

    /// <summary>A running process, or one that left a core file.</summary>
    private sealed record Target(int Pid, string? Core = null, string? Program = null);
}
