using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Stacks;

/// <summary>Finds the core file of a process that has ended.</summary>
internal static class CoreFinder
{
    /// <summary>A program that receives cores writes them after the exit is known; the kernel before.</summary>
    private static readonly TimeSpan LateCoreTimeout = TimeSpan.FromSeconds(3);

    /// <param name="Path">The file, when there is one to read.</param>
    /// <param name="Program">The program that crashed.</param>
    /// <param name="Problem">Why there is none, or what is wrong with it.</param>
    internal sealed record Result(string? Path, string? Program = null, string? Problem = null);

    internal static async Task<Result> FindAsync(int pid, DateTimeOffset launchTime, string workingDirectory, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        var pattern = CorePattern.Read(pid, workingDirectory);
        if (pattern.Directory is not { } directory || (pattern.Receiver is { } receiver && !File.Exists(receiver)))
        {
            // In a container the setting is that of the host, and so is the program.
            return new(null, Problem: File.Exists(pattern.Receiver)
                ? $"core files of this machine go to {pattern.Receiver}, which keeps them to itself; set kernel.core_pattern to a file name to get stacks"
                : $"the kernel gives core files to {pattern.Receiver} of the host, outside of this container; set kernel.core_pattern on the host to a file name to get stacks here");
        }

        var deadline = Deadline.After(pattern.Receiver is null ? TimeSpan.Zero : timeout < LateCoreTimeout ? timeout : LateCoreTimeout, time);
        var schedule = default(PollSchedule);
        while (true)
        {
            if (FindFile(pid, launchTime, directory, pattern.FilePattern) is { } found)
            {
                return found;
            }

            if (deadline.HasPassed)
            {
                return new(null, Problem: $"a core was dumped, but no file {Path.Combine(directory, pattern.FilePattern)} of pid {pid.ToString(CultureInfo.InvariantCulture)} can be read");
            }

            await Task.Delay(schedule.Next(), time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// The process whose core file appeared in a working directory since a time: a server often ends with an ordinary code because one of its
    /// children crashed.
    /// </summary>
    /// <param name="workingDirectory">The directory.</param>
    /// <param name="since">The time.</param>
    /// <param name="servers">Processes that are not children; several servers may share a directory.</param>
    internal static int? FindCrashedChild(string workingDirectory, DateTimeOffset since, IReadOnlyCollection<int?> servers) =>
        FileErrors.ReadOr(null, () => Directory.EnumerateFiles(workingDirectory, "core*")
            .Where(path => File.GetLastWriteTimeUtc(path) >= since.UtcDateTime)
            .OrderByDescending(File.GetLastWriteTimeUtc)
            .Select(CoreFile.TryRead)
            .FirstOrDefault(core => core is not null && !servers.Contains(core.Pid))?.Pid);

    /// <summary>Returns the core file if it already exists.</summary>
    internal static string? FindExisting(int pid, string workingDirectory, DateTimeOffset launchTime)
    {
        var pattern = CorePattern.Read(pid, workingDirectory);
        return pattern.Directory is { } directory ? FindFile(pid, launchTime, directory, pattern.FilePattern)?.Path : null;
    }

    /// <summary>
    /// Moves a core out of the working directory, with its pid in its name: otherwise the next crash would replace it. One in a directory for
    /// core files stays there, and so does one on another disk: many gigabytes would have to be copied while the test waits.
    /// </summary>
    internal static string MoveCore(string path, string workingDirectory, string destination, int pid)
    {
        if (Path.GetDirectoryName(path) != workingDirectory.TrimEnd('/'))
        {
            return path;
        }

        var name = Path.GetFileName(path);
        var pidText = pid.ToString(CultureInfo.InvariantCulture);
        var target = Path.Combine(destination, name.Contains(pidText, StringComparison.Ordinal) ? name : $"{name}.{pidText}");
        return HostPlatform.IsPosix && Posix.Rename(path, target) == 0 ? target : path;
    }

    /// <summary>Files that cannot be read are reported as not found, with the directory.</summary>
    private static Result? FindFile(int pid, DateTimeOffset launchTime, string directory, string pattern) => FileErrors.ReadOr(null, () =>
    {
        foreach (var path in Directory.EnumerateFiles(directory, pattern)
            .Where(path => File.GetLastWriteTimeUtc(path) >= launchTime.UtcDateTime))
        {
            if (CompressedCore.IsCompressed(path))
            {
                return new Result(path);
            }

            if (CoreFile.TryRead(path) is { } core && core.Pid == pid)
            {
                var size = new FileInfo(path).Length;
                return new Result(path, core.Program, size >= core.FullSize ? null : string.Create(
                    CultureInfo.InvariantCulture,
                    $"the core file was cut off at {size >> 20} of {core.FullSize >> 20} MB, so stacks may be missing; "
                    + $"raise ProcessLimits.CoreBytes or make room on the disk"));
            }
        }

        return null;
    });
}
