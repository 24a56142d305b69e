using System.Globalization;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Stacks;

/// <summary>Reads the stacks of .NET programs with dotnet-dump. Other debuggers see only the functions of the runtime.</summary>
/// <param name="runner">Runs the tools.</param>
/// <param name="toolPath">The executable of dotnet-dump; by default, the installed one.</param>
internal sealed class ManagedStackReader(ToolRunner runner, string? toolPath = null)
{
    internal const string Tool = "dotnet-dump";
    private const string Runtime = "/libcoreclr.so";

    /// <summary>Calls of async methods are in the heap, which is written to disk only when it is small.</summary>
    private const long MaxHeapBytes = 1024L * 1024 * 1024;

    private const int MaxDumps = 5;

    /// <summary>Whether a process, or the one that left a core file, is a .NET program.</summary>
    internal static bool IsManaged(string? core, int pid) => core is null ? FindRuntime(pid) is not null : CoreFile.TryRead(core) is { IsManaged: true };

    /// <returns>The stacks, and the reason if some or all of them are missing.</returns>
    internal async Task<(List<ThreadBacktrace> Threads, string? Problem)> ReadAsync(
        string? core, int pid, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if ((toolPath ?? FindTool()) is not { } program)
        {
            return ([], $"only {Tool} shows the functions of a .NET program; install it with: dotnet tool install --global {Tool}");
        }

        var deadline = Deadline.After(timeout, runner.Time);
        var reading = await ReadOnceAsync(program, core, pid, deadline, cancellationToken).ConfigureAwait(false);
        for (var dumps = 1; reading.IsDuringCollection && dumps < MaxDumps; dumps++)
        {
            var next = await ReadOnceAsync(program, core, pid, deadline, cancellationToken).ConfigureAwait(false);
            if (next.Threads.Count == 0)
            {
                break;
            }

            reading = next;
        }

        return (reading.Threads, reading.Problem);
    }

    private async Task<Reading> ReadOnceAsync(string program, string? core, int pid, Deadline deadline, CancellationToken cancellationToken)
    {
        var runtime = core is null ? FindRuntime(pid) : null;
        if (core is null && runtime is null)
        {
            return new Reading([], "the process has ended");
        }

        var file = core ?? Path.Combine(runner.LogDirectory, string.Create(CultureInfo.InvariantCulture, $"stacks-{pid}.dump"));
        try
        {
            var hasHeap = core is not null || ProcessUsage.Measure(pid, withSockets: false) is { MemoryBytes: < MaxHeapBytes };
            if (core is null)
            {
                string[] arguments = ["--name", file, hasHeap ? "--withheap" : "--normal", FormatPid(pid)];
                var createdump = Path.Combine(Path.GetDirectoryName(runtime)!, "createdump");
                var dumpRun = await RunAsync("createdump", createdump, arguments).ConfigureAwait(false);
                if (!File.Exists(file))
                {
                    return new Reading([], $"createdump could not read the process: {dumpRun.Problem}");
                }
            }

            var run = await RunAsync(Tool, program, ["analyze", file, "-c", "clrstack", "-c", "clrstack -all", "-c", "dumpasync", "-c", "exit"]).ConfigureAwait(false);
            return Interpret(run, isLive: core is null, hasHeap);
        }
        catch (Exception e) when (ToolRunner.IsToolFailure(e))
        {
            return new Reading([], $"{Tool} could not be used: {e.Message}");
        }
        finally
        {
            if (core is null)
            {
                File.Delete(file);
            }
        }

        Task<ToolRun> RunAsync(string name, string path, IReadOnlyList<string> arguments) => deadline.HasPassed
            ? throw new TimeoutException("no time was left")
            : runner.RunAsync($"stacks-{FormatPid(pid)}.{name}", path, arguments, deadline.Remaining, cancellationToken);
    }

    private static Reading Interpret(ToolRun run, bool isLive, bool hasHeap)
    {
        var threads = ManagedStackOutput.Parse(run.Output, hasCrashed: !isLive);
        if (!run.ExitedInTime)
        {
            return new Reading(threads, $"{Tool} was not done in time; raise Crashes:StackTimeout");
        }

        if (threads.Count == 0)
        {
            return new Reading(threads, $"{Tool} printed no stacks: {run.Problem}");
        }

        if (!hasHeap)
        {
            return new Reading(threads, "async methods are not shown for a process that uses more than 1 GiB of memory");
        }

        if (isLive && ManagedStackOutput.IsHeapUnreadable(run.Output))
        {
            return new Reading(threads, "async methods are not shown, because the garbage collector was running", IsDuringCollection: true);
        }

        return new Reading(threads, Problem: null);
    }

    private static string FormatPid(int pid) => pid.ToString(CultureInfo.InvariantCulture);

    private static string? FindTool() => SearchPath.Find(Tool)
        ?? (Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".dotnet/tools", Tool) is var path && File.Exists(path) ? path : null);

    private static string? FindRuntime(int pid)
    {
        var mapping = !HostPlatform.IsLinux ? null : FileErrors.ReadOr(null, () =>
            File.ReadLines($"/proc/{FormatPid(pid)}/maps").FirstOrDefault(line => line.EndsWith(Runtime, StringComparison.Ordinal)));
        return mapping?[mapping.IndexOf('/', StringComparison.Ordinal)..];
    }

    private sealed record Reading(List<ThreadBacktrace> Threads, string? Problem, bool IsDuringCollection = false);
}
