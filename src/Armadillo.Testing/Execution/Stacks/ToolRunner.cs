using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Stacks;

/// <summary>Runs debuggers, which end in time and leave nothing behind but what they printed.</summary>
/// <param name="launcher">Owns them, so that they cannot outlive the test host.</param>
/// <param name="time">The clock.</param>
/// <param name="logDirectory">Gets a file with the output of each.</param>
internal sealed class ToolRunner(IProcessLauncher launcher, TimeProvider time, string logDirectory)
{
    private const int MaxOutputBytes = 32 * 1024 * 1024;

    /// <summary>Files in memory.</summary>
    private const string MemoryDirectory = "/dev/shm";

    internal TimeProvider Time => time;

    internal string LogDirectory => logDirectory;

    internal async Task<ToolRun> RunAsync(
        string name, string program, IReadOnlyList<string> arguments, TimeSpan timeout, CancellationToken cancellationToken)
    {
        // A full disk is often why a server hangs or crashed, and must not hide where.
        var usesMemory = !HasRoom(logDirectory) && Directory.Exists(MemoryDirectory);
        var directory = usesMemory ? Path.Combine(MemoryDirectory, $"armadillo-{Guid.NewGuid():N}") : logDirectory;
        Directory.CreateDirectory(directory);
        try
        {
            var (output, errors) = (Path.Combine(directory, $"{name}.txt"), Path.Combine(directory, $"{name}.err"));
            File.Delete(output);
            File.Delete(errors);
            var process = await launcher.LaunchAsync(
                new ProcessLaunch
                {
                    Name = name,
                    FileName = program,
                    Arguments = arguments,
                    WorkingDirectory = logDirectory,
                    Environment = new Dictionary<string, string>
                    {
                        ["PATH"] = Environment.GetEnvironmentVariable("PATH") ?? "",
                        ["LC_ALL"] = "C",
                        ["HOME"] = logDirectory,
                    },
                    StandardOutputPath = output,
                    StandardErrorPath = errors,
                },
                cancellationToken).ConfigureAwait(false);
            var hasEnded = true;
            try
            {
                await process.Exited.WaitAsync(timeout, Deadline.GetClock(time), cancellationToken).ConfigureAwait(false);
            }
            catch (TimeoutException)
            {
                hasEnded = false;
            }
            finally
            {
                // Also when it has ended: gdb starts helpers. The process that it examined keeps running.
                await process.KillTreeAsync(CancellationToken.None).ConfigureAwait(false);
            }

            var problem = Explain(ReadText(errors));
            File.Delete(errors);
            return new ToolRun(ReadText(output), hasEnded, problem);
        }
        finally
        {
            if (usesMemory)
            {
                Directory.Delete(directory, recursive: true);
            }
        }
    }

    /// <summary>Whether an exception says that the debugger could not be used, not that the caller made a mistake.</summary>
    internal static bool IsToolFailure(Exception e) =>
        e is IOException or UnauthorizedAccessException or ProcessLaunchException or TimeoutException or InvalidOperationException;

    private static bool HasRoom(string directory) =>
        FileErrors.ReadOr(true, () => new DriveInfo(directory).AvailableFreeSpace > MaxOutputBytes);

    private static string ReadText(string path)
    {
        using var reader = new StreamReader(path);
        var buffer = new char[(int)Math.Min(MaxOutputBytes, new FileInfo(path).Length)];
        return new string(buffer, 0, reader.ReadBlock(buffer, 0, buffer.Length));
    }

    private static string Explain(string errors)
    {
        if (errors.Contains("already traced", StringComparison.OrdinalIgnoreCase))
        {
            return "another debugger is attached to the process";
        }

        return errors.Contains("Operation not permitted", StringComparison.OrdinalIgnoreCase)
            ? "it may not look into the process; run the tests as root, with CAP_SYS_PTRACE, or with kernel.yama.ptrace_scope=0"
            : errors.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
                .LastOrDefault(line => !line.StartsWith("warning: Section", StringComparison.Ordinal)) ?? "it gave no reason";
    }
}

/// <summary>Result of one run of a debugger.</summary>
/// <param name="Output">What it printed; also a file in the log directory.</param>
/// <param name="ExitedInTime">Whether it ended by itself.</param>
/// <param name="Problem">What it said last on standard error, or what that means.</param>
internal sealed record ToolRun(string Output, bool ExitedInTime, string Problem);
