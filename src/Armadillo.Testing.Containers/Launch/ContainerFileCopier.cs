using System.Formats.Tar;
using System.Text;
using Armadillo.Testing.Containers.Engines;
using Armadillo.Testing.Containers.Images;
using Armadillo.Testing.Workspaces;
using Docker.DotNet.Models;

namespace Armadillo.Testing.Containers.Launch;

/// <summary>Copies files to and from containers whose engine cannot access the directories of this machine.</summary>
internal static class ContainerFileCopier
{
    /// <summary>Copies what would otherwise be mounted.</summary>
    internal static Task SendMountsAsync(EngineConnection connection, string containerId, ProcessLaunch launch) => SendAsync(connection, containerId, async writer =>
    {
        var (files, paths) = (new CopiedFiles(writer, launch.Container!), launch.Container!.Paths);
        if (launch.Container.SharedDirectory is { } directory && !connection.Sees(directory))
        {
            var logDirectory = Path.GetDirectoryName(launch.StandardOutputPath)!;
            await AddSharedAndInstanceFilesAsync(files, directory, paths.Map(directory), logDirectory).ConfigureAwait(false);
        }

        foreach (var mount in launch.Container.Spec.Mounts.Where(mount => !SharedResources.IsVolume(mount) && !connection.Sees(mount.Source)))
        {
            var source = File.ResolveLinkTarget(mount.Source, returnFinalTarget: true)?.FullName ?? mount.Source;
            await files.AddAsync(source, paths.Map(mount.Target)).ConfigureAwait(false);
        }
    });

    /// <summary>Copies a directory of the topology into the container.</summary>
    internal static Task SendAsync(EngineConnection connection, string containerId, ContainerLaunch container, string directory) =>
        SendAsync(connection, containerId, container, directory, container.Paths.Map(directory));

    /// <summary>Copies a directory to a path in the container.</summary>
    internal static Task SendAsync(
        EngineConnection connection, string containerId, ContainerLaunch container, string directory, string target) =>
        SendAsync(connection, containerId, writer => new CopiedFiles(writer, container).AddAsync(directory, target));

    /// <summary>Writes files into a container. Everybody in it can read them.</summary>
    internal static Task WriteAsync(EngineConnection connection, string containerId, IReadOnlyDictionary<string, string> files) => SendAsync(connection, containerId, async writer =>
    {
        foreach (var (path, content) in files)
        {
            using var data = new MemoryStream(Encoding.UTF8.GetBytes(content));
            const UnixFileMode ReadOnly = UnixFileMode.UserRead | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
            await writer.WriteEntryAsync(new PaxTarEntry(TarEntryType.RegularFile, path.TrimStart('/')) { DataStream = data, Mode = ReadOnly }).ConfigureAwait(false);
        }
    });

    /// <summary>Copies what <see cref="SendMountsAsync"/> has copied from one container to another, including the server's changes.</summary>
    internal static async Task CopyBetweenContainersAsync(EngineConnection connection, string source, string target, ProcessLaunch launch)
    {
        var paths = launch.Container!.Spec.Mounts.Where(mount => !SharedResources.IsVolume(mount) && !connection.Sees(mount.Source)).Select(mount => mount.Target);
        paths = launch.Container.SharedDirectory is { } directory && !connection.Sees(directory) ? paths.Prepend(directory) : paths;
        foreach (var path in paths.Select(launch.Container.Paths.Map))
        {
            var archive = await ReadAsync(connection, source, path, CancellationToken.None).ConfigureAwait(false);
            await using (archive.ConfigureAwait(false))
            {
                await connection.Client.Containers.ExtractArchiveToContainerAsync(target, new CopyToContainerParameters { Path = path[..(path.TrimEnd('/').LastIndexOf('/') + 1)] }, archive).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Copies a directory of the topology back from the container.</summary>
    internal static async Task FetchAsync(
        EngineConnection connection, string containerId, ContainerPaths paths, string directory, CancellationToken cancellationToken)
    {
        var archive = await ReadAsync(connection, containerId, paths.Map(directory), cancellationToken).ConfigureAwait(false);
        await using (archive.ConfigureAwait(false))
        {
            await TarFile.ExtractToDirectoryAsync(archive, Path.GetDirectoryName(directory)!, overwriteFiles: true, cancellationToken).ConfigureAwait(false);
        }
    }

    private static async Task<FileStream> ReadAsync(EngineConnection connection, string containerId, string path, CancellationToken cancellationToken)
    {
        var response = await connection.Client.Containers.GetArchiveFromContainerAsync(containerId, new ContainerPathStatParameters { Path = path }, statOnly: false, cancellationToken).ConfigureAwait(false);
        using var stream = response.Stream!;

        // TarFile sometimes reads zero bytes, which the client's stream mistakes for the end.
        var archive = TarEntries.CreateFile();
        await stream.CopyToAsync(archive, cancellationToken).ConfigureAwait(false);
        archive.Position = 0;
        return archive;
    }

    private static async Task SendAsync(EngineConnection connection, string containerId, Func<TarWriter, Task> writeAsync)
    {
        var archive = await TarEntries.PackAsync(writeAsync).ConfigureAwait(false);
        await using (archive.ConfigureAwait(false))
        {
            await connection.Client.Containers.ExtractArchiveToContainerAsync(containerId, new CopyToContainerParameters { Path = "/" }, archive).ConfigureAwait(false);
        }
    }

    /// <summary>Adds the shared files and those of the instance, but no logs, because they change while they are copied.</summary>
    private static Task AddSharedAndInstanceFilesAsync(CopiedFiles files, string directory, string target, string logDirectory)
    {
        var instanceDirectory = Path.GetDirectoryName(logDirectory)!;
        return files.AddAsync(directory, target, path => path == logDirectory || Path.GetFileName(path) == WorkspaceLock.FileName
            || (Path.GetDirectoryName(path) == directory && path != instanceDirectory && Directory.Exists(Path.Combine(path, Path.GetFileName(logDirectory)))));
    }
}
