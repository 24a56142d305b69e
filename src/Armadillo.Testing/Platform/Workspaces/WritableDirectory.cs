using System.Runtime.Versioning;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Workspaces;

/// <summary>Deletes directories in which a server has left some without write permission, as Go's module cache or a restored backup do.</summary>
internal static class WritableDirectory
{
    private const UnixFileMode OwnerAccess = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const int DeletingThreads = 8;
    private const int MinFilesForThreads = 200;

    /// <summary>Deletes a directory with everything in it. Symbolic links are deleted, not followed.</summary>
    public static void Delete(string directory)
    {
        try
        {
            Directory.Delete(directory, recursive: true);
        }
        catch (Exception e) when (e is UnauthorizedAccessException or IOException)
        {
            if (!Directory.Exists(directory))
            {
                throw;
            }

            if (HostPlatform.IsPosix)
            {
                MakeWritable(new DirectoryInfo(directory));
            }
            else
            {
                ClearReadOnly(new DirectoryInfo(directory));
            }

            Directory.Delete(directory, recursive: true);
        }
    }

    /// <summary>Deletes the directory of a topology. The owner file goes last, so that a later run can finish an interrupted deletion.</summary>
    public static void DeleteWorkspace(string directory)
    {
        FileErrors.Ignore(() => DeleteInstanceFiles(directory));
        foreach (var instanceDirectory in Directory.EnumerateDirectories(directory).ToList())
        {
            Delete(instanceDirectory);
        }

        Delete(directory);
    }

    /// <summary>Deletes files on several threads, because each deletion may wait for the disk. It leaves links and failures.</summary>
    private static void DeleteInstanceFiles(string directory)
    {
        var options = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        var files = Directory.EnumerateFiles(directory, "*", options).Except(Directory.EnumerateFiles(directory)).ToList();
        if (files.Count < MinFilesForThreads)
        {
            return;
        }

        var threads = files.Chunk((files.Count / DeletingThreads) + 1)
            .Select(share => new Thread(() => Array.ForEach(share, file => FileErrors.Ignore(() => File.Delete(file)))));
        threads.TakeWhile(TryStart).ToList().ForEach(thread => thread.Join());
    }

    private static bool TryStart(Thread thread)
    {
        try
        {
            thread.UnsafeStart();
            return true;
        }
        catch (OutOfMemoryException)
        {
            // The process has reached its limit of threads.
            return false;
        }
    }

    /// <summary>Windows deletes neither a file nor a directory with this attribute.</summary>
    private static void ClearReadOnly(FileSystemInfo entry)
    {
        if (entry.Attributes.HasFlag(FileAttributes.ReadOnly))
        {
            entry.Attributes &= ~FileAttributes.ReadOnly;
        }

        if (entry is DirectoryInfo { LinkTarget: null } directory)
        {
            Array.ForEach(directory.GetFileSystemInfos(), ClearReadOnly);
        }
    }

    [UnsupportedOSPlatform("windows")]
    private static void MakeWritable(DirectoryInfo directory)
    {
        if ((directory.UnixFileMode & OwnerAccess) != OwnerAccess)
        {
            directory.UnixFileMode |= OwnerAccess;
        }

        foreach (var child in directory.EnumerateDirectories().Where(child => child.LinkTarget is null))
        {
            MakeWritable(child);
        }
    }
}
