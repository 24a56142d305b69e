using System.Globalization;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Stacks;

/// <summary>Reads the stacks of .NET programs with dotnet-dump. Other debuggers see only the functions of the runtime.</summary>
internal sealed class ManagedStackReader(ToolRunner runner)
{
    internal const string Tool = "dotnet-dump";
    private const string Runtime = "/libcoreclr.so";

    /// <summary>Calls of async methods are in the heap, which is written to disk only when it is small.</summary>
    private const long MaxHeapBytes = 1024L * 1024 * 1024;

    /// <summary>Whether a process, or the one that left a core file, is a .NET program.</summary>
    internal static bool IsManaged(string? core, int pid) => core is null ? FindRuntime(pid) is not null : CoreFile.TryRead(core) is { IsManaged: true };

    internal async Task<(List<ThreadBacktrace> Threads, string? Problem)> ReadAsync(
        string? core, int pid, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (FindTool() is not { } program)
        {
            return ([], $"only {Tool} shows the functions of a .NET program; install it with: dotnet tool install --global {Tool}");
        }

        var runtime = core is null ? FindRuntime(pid) : null;
        if (core is null && runtime is null)
        {
            return ([], "the process has ended");
        }

        var deadline = Deadline.After(timeout, runner.Time);
        var file = core ?? Path.Combine(runner.LogDirectory, string.Create(CultureInfo.InvariantCulture, $"stacks-{pid}.dump"));
        try
        {
            if (core is null && await RunAsync("createdump", Path.Combine(Path.GetDirectoryName(runtime)!, "createdump"), ["--name", file, HeapOption(pid), FormatPid(pid)]).ConfigureAwait(false) is var dumpRun
                && !File.Exists(file))
            {
                return ([], $"createdump could not read the process: {dumpRun.Problem}");
            }

            var run = await RunAsync(Tool, program, ["analyze", file, "-c", "clrstack", "-c", "clrstack -all", "-c", "dumpasync", "-c", "exit"]).ConfigureAwait(false);
            var threads = ManagedStackOutput.Parse(run.Output, core is not null);
            return (threads, threads.Count > 0 ? null : run.ExitedInTime ? $"{Tool} printed no stacks: {run.Problem}" : $"{Tool} was not done in time; raise Crashes:StackTimeout");
        }
        catch (Exception e) when (ToolRunner.IsToolFailure(e))
        {
            return ([], $"{Tool} could not be used: {e.Message}");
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

    private static string HeapOption(int pid) => ProcessUsage.Measure(pid, withSockets: false) is { MemoryBytes: < MaxHeapBytes } ? "--withheap" : "--normal";

    private static string FormatPid(int pid) => pid.ToString(CultureInfo.InvariantCulture);

    private static string? FindTool() => SearchPath.Find(Tool)
        ?? (Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".dotnet/tools", Tool) is var path && File.Exists(path) ? path : null);

    private static string? FindRuntime(int pid)
    {
        var mapping = !HostPlatform.IsLinux ? null : FileErrors.ReadOr(null, () =>
            File.ReadLines($"/proc/{FormatPid(pid)}/maps").FirstOrDefault(line => line.EndsWith(Runtime, StringComparison.Ordinal)));
        return mapping?[mapping.IndexOf('/', StringComparison.Ordinal)..];
    }
}
