using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Stacks;

/// <summary>Writes the core file of a process that keeps running.</summary>
internal sealed class CoreWriter(IProcessLauncher launcher, TimeProvider time, string debugger = "gdb")
{
    /// <exception cref="InvalidOperationException">gdb is missing, or could not write it; the message says why.</exception>
    /// <exception cref="TimeoutException">It was not complete in time.</exception>
    internal async Task<string> WriteAsync(string instance, int pid, InstanceDirectories directories, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var gdb = SearchPath.Find(debugger) ?? throw new InvalidOperationException(
            $"No core of {instance} can be written, because gdb was not found. Install it, or send ProcessSignal.Abort: the kernel then writes one, and the server ends.");
        var pidText = pid.ToString(CultureInfo.InvariantCulture);
        var path = Path.Combine(directories.Root, $"core.live.{pidText}");
        File.Delete(path);
        var isComplete = false;
        try
        {
            // gdb takes the rest of the line as the path; quotes would become part of it.
            string[] arguments = [.. StackTool.GdbOptions, .. StackTool.GetGdbAttachOptions(pid), "-ex", $"generate-core-file {path}"];
            var run = await new ToolRunner(launcher, time, directories.Log)
                .RunAsync($"core-{pidText}.gdb", gdb, arguments, timeout, cancellationToken).ConfigureAwait(false);
            if (!run.ExitedInTime)
            {
                throw new TimeoutException(string.Create(CultureInfo.InvariantCulture, $"gdb did not complete the core of {instance} within {timeout.TotalSeconds:0.#} s."));
            }

            isComplete = CoreFile.TryRead(path) is { } core && new FileInfo(path).Length >= core.FullSize;
            return isComplete ? path : throw new InvalidOperationException($"gdb could not write the core of {instance}: {run.Problem}.");
        }
        finally
        {
            if (!isComplete)
            {
                File.Delete(path);
            }
        }
    }
}
