using System.ComponentModel;
using System.Diagnostics;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Kits;

/// <summary>Directories that a kit prepares for servers and keeps for later runs.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ServerDirectory
{
    /// <summary>
    /// Where kits keep data for later runs, each in a directory of its own: <c>armadillo-testing</c> in the user's cache directory. It may not
    /// exist, and may be read-only.
    /// </summary>
    public static string Cache => Path.Combine(HostPlatform.CacheDirectory, "armadillo-testing");

    /// <summary>Creates a directory that only the current user can read, or makes an existing one private.</summary>
    /// <exception cref="UnauthorizedAccessException">It belongs to another user.</exception>
    public static void CreatePrivate(string path) => PrivateFile.CreateDirectory(path);

    /// <summary>Whether two files or directories belong to the same user. Where that is not known: yes.</summary>
    public static bool HaveSameOwner(string path, string other) => FileOwner.IsSame(path, other);

    /// <summary>Copies the content of a directory with owners, modes and links, which the server and package managers require.</summary>
    /// <param name="source">The directory.</param>
    /// <param name="target">An empty directory, which gets owner and mode of the source, too.</param>
    /// <param name="cancellationToken">Cancels the copying; files copied so far remain.</param>
    public static Task CopyAsync(string source, string target, CancellationToken cancellationToken) =>
        CopyAsync(source, target, unneededFiles: [], cancellationToken);

    /// <summary>The same, but may leave out some files. .NET cannot copy a file that its server has locked.</summary>
    internal static async Task CopyAsync(
        string source, string target, IReadOnlyList<string> unneededFiles, CancellationToken cancellationToken)
    {
        if (FileOwner.NeedsCopyProgram)
        {
            await CopyWithProgramAsync(source, target, cancellationToken).ConfigureAwait(false);
            return;
        }

        var root = new DirectoryInfo(source);
        var skipped = unneededFiles.Select(name => Path.GetFullPath(name, root.FullName)).ToHashSet();
        List<DirectoryInfo> directories = [root, .. root.EnumerateDirectories("*", new EnumerationOptions { RecurseSubdirectories = true, IgnoreInaccessible = false, AttributesToSkip = FileAttributes.ReparsePoint })];
        foreach (var directory in directories)
        {
            CreateDirectory(directory, GetTargetPath(directory));
        }

        // A data directory has thousands of small files: the calls cost more than the bytes.
        await Parallel.ForEachAsync(directories, cancellationToken, (directory, _) =>
        {
            var parent = GetTargetPath(directory);
            foreach (var entry in directory.EnumerateFileSystemInfos().Where(entry => !skipped.Contains(entry.FullName)))
            {
                Copy(entry, Path.Combine(parent, entry.Name));
            }

            return ValueTask.CompletedTask;
        }).ConfigureAwait(false);

        // Last, because nothing can be added to a read-only directory. Parents come before their content in the list.
        if (HostPlatform.IsPosix)
        {
            foreach (var directory in directories.AsEnumerable().Reverse())
            {
                File.SetUnixFileMode(GetTargetPath(directory), directory.UnixFileMode);
            }
        }

        string GetTargetPath(DirectoryInfo directory) => Path.Combine(target, Path.GetRelativePath(source, directory.FullName));
    }

    /// <summary>Every POSIX system has this program, with these options.</summary>
    private static async Task CopyWithProgramAsync(string source, string target, CancellationToken cancellationToken)
    {
        var startInfo = new ProcessStartInfo("cp", ["-pPR", Path.Combine(source, "."), target]);
        var copy = await ProgramRun.RunAsync(startInfo, cancellationToken).ConfigureAwait(false);
        if (copy.ExitCode != 0)
        {
            throw new IOException($"'{source}' could not be copied to '{target}': {copy.Errors}");
        }
    }

    private static void CreateDirectory(DirectoryInfo directory, string path)
    {
        if (HostPlatform.IsPosix)
        {
            const UnixFileMode Writable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
            Directory.CreateDirectory(path, directory.UnixFileMode | Writable);
            FileOwner.Copy(directory.FullName, path);
        }
        else
        {
            Directory.CreateDirectory(path);
        }
    }

    private static void Copy(FileSystemInfo entry, string path)
    {
        if ((entry.Attributes & FileAttributes.ReparsePoint) != 0 && entry.LinkTarget is { } link)
        {
            _ = entry is DirectoryInfo ? Directory.CreateSymbolicLink(path, link) : File.CreateSymbolicLink(path, link);
        }
        else if (entry is FileInfo file)
        {
            try
            {
                file.CopyTo(path);
            }
            catch (IOException) when (SocketFile.IsSocket(file.FullName))
            {
                // It belongs to a running program.
                return;
            }
        }
        else
        {
            return;
        }

        FileOwner.Copy(entry.FullName, path);
    }
}
