using Armadillo.Testing.Native;

namespace Armadillo.Testing.Stacks;

/// <summary>Limits the total size of the core files below the directory of all topologies.</summary>
internal static class CoreDumpRetention
{
    /// <param name="root">Holds the directories of topologies, which hold those of instances.</param>
    /// <param name="newest">The file just written, which is kept whatever its size.</param>
    /// <param name="limit">Bytes on the disk.</param>
    internal static void Apply(string? root, string? newest, long limit)
    {
        if (root is null || newest is null)
        {
            return;
        }

        // Somebody else may clean up at the same time; the next crash tries again.
        FileErrors.Ignore(() =>
        {
            // Directories of other users cannot be read, and symbolic links lead to files that are not ours.
            var accessible = new EnumerationOptions { IgnoreInaccessible = true };
            accessible.AttributesToSkip |= FileAttributes.ReparsePoint;
            var total = 0L;
            var cores = WorkspaceRoot.FindWorkspaces(root).SelectMany(topology => Directory.EnumerateDirectories(topology, "*", accessible))
                .SelectMany(instance => Directory.EnumerateFiles(instance, "core*", accessible)).Select(path => new FileInfo(path))
                .OrderByDescending(file => file.FullName == newest).ThenByDescending(file => file.LastWriteTimeUtc);
            foreach (var core in cores)
            {
                total += GetSizeOnDisk(core);
                if (total > limit && core.FullName != newest && CoreFile.TryRead(core.FullName) is not null)
                {
                    core.Delete();
                }
            }
        });
    }

    /// <summary>Core files are sparse, often of many gigabytes.</summary>
    private static unsafe long GetSizeOnDisk(FileInfo file)
    {
        LibC.FileStatus status;
        return HostPlatform.IsLinux && LibC.GetStatus(0, file.FullName, 0, LibC.FileStatus.WantBlocks, &status) == 0 ? (long)status.Blocks * 512 : file.Length;
    }
}
