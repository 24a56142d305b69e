using System.Formats.Tar;
using Armadillo.Testing.Containers.Engines;
using Armadillo.Testing.Containers.Images;
using Armadillo.Testing.Processes;
using Docker.DotNet;
using Docker.DotNet.Models;

namespace Armadillo.Testing.Containers.Launch;

/// <summary>Saves and replaces the directories of a container through the engine's API.</summary>
internal sealed class RemoteDirectories(EngineConnection connection, string containerId, ContainerPaths paths) : IRemoteDirectories
{
    /// <summary>The clients of a suspended server must not wait for long.</summary>
    private const int MaxMebibytes = 256;

    /// <inheritdoc/>
    public bool AreNearby => connection.IsNearby;

    private IContainerOperations Containers => connection.Client.Containers;

    /// <inheritdoc/>
    public Task SaveAsync(string directory, string archive, CancellationToken cancellationToken) => TranslateErrorsAsync(async () =>
    {
        using var source = await OpenAsync(paths.Map(directory), cancellationToken).ConfigureAwait(false);
        using var target = File.Create(archive);
        var buffer = new byte[256 * 1024];
        while (await source.ReadAsync(buffer, cancellationToken).ConfigureAwait(false) is > 0 and var count)
        {
            await target.WriteAsync(buffer.AsMemory(0, count), cancellationToken).ConfigureAwait(false);
            if (target.Position > MaxMebibytes * 1024 * 1024)
            {
                throw new InvalidOperationException($"it has more than {MaxMebibytes} MiB");
            }
        }

        target.Position = 0;
        await ThrowIfLinkedAsync(target, cancellationToken).ConfigureAwait(false);
    });

    /// <inheritdoc/>
    public Task ReplaceAsync(string directory, string? archive, IReadOnlyList<string> excludedFiles, CancellationToken cancellationToken) =>
        TranslateErrorsAsync(async () =>
        {
            var path = paths.Map(directory);
            _ = await Containers.WaitContainerAsync(containerId, cancellationToken).ConfigureAwait(false);
            var root = await ReadRootAsync(path, cancellationToken).ConfigureAwait(false);
            if (root?.EntryType != TarEntryType.Directory)
            {
                throw new InvalidOperationException($"{path} is no directory in its container");
            }

            await DeleteAsync(path, cancellationToken).ConfigureAwait(false);
            await ExtractAsync(
                path,
                writer => archive is null
                    ? writer.WriteEntryAsync(root, cancellationToken)
                    : CopyEntriesAsync(archive, writer, excludedFiles, cancellationToken),
                cancellationToken).ConfigureAwait(false);
        });

    private static async Task TranslateErrorsAsync(Func<Task> workAsync)
    {
        try
        {
            await workAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (EngineError.IsEngineError(e))
        {
            throw new InvalidOperationException($"the engine did not copy a directory of a container: {EngineError.Describe(e)}", e);
        }
    }

    /// <summary>A link, such as that of a tablespace, may lead to data that the archive lacks.</summary>
    private static async Task ThrowIfLinkedAsync(Stream archive, CancellationToken cancellationToken)
    {
        using var reader = new TarReader(archive, leaveOpen: true);
        while (await reader.GetNextEntryAsync(copyData: false, cancellationToken).ConfigureAwait(false) is { } entry)
        {
            if (entry.EntryType == TarEntryType.SymbolicLink)
            {
                throw new InvalidOperationException($"{entry.Name} is a symbolic link");
            }
        }
    }

    private static async Task CopyEntriesAsync(
        string archive, TarWriter writer, IReadOnlyList<string> excludedFiles, CancellationToken cancellationToken)
    {
        using var reader = new TarReader(File.OpenRead(archive));
        while (await reader.GetNextEntryAsync(copyData: false, cancellationToken).ConfigureAwait(false) is { } entry)
        {
            // Each name begins with that of the directory.
            var name = entry.Name[(entry.Name.IndexOf('/', StringComparison.Ordinal) + 1)..];
            if (!excludedFiles.Any(excluded => excluded.Replace('\\', '/') == name))
            {
                await writer.WriteEntryAsync(entry, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>The API cannot delete, but it removes a directory to put a file in its place, and the other way round.</summary>
    private async Task DeleteAsync(string path, CancellationToken cancellationToken)
    {
        var file = new PaxTarEntry(TarEntryType.RegularFile, path[(path.LastIndexOf('/') + 1)..]);
        await ExtractAsync(path, writer => writer.WriteEntryAsync(file, cancellationToken), cancellationToken).ConfigureAwait(false);
        if (await ReadRootAsync(path, cancellationToken).ConfigureAwait(false) is not { EntryType: TarEntryType.RegularFile })
        {
            throw new InvalidOperationException($"the engine did not delete {path} in its container");
        }
    }

    /// <summary>Returns the entry of a path itself, which has its owner and mode.</summary>
    private async Task<TarEntry?> ReadRootAsync(string path, CancellationToken cancellationToken)
    {
        using var source = await OpenAsync(path, cancellationToken).ConfigureAwait(false);

        // The header and its extensions. TarReader would read zero bytes, which the client's stream mistakes for the end.
        var start = new byte[8 * 1024];
        var length = await source.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, cancellationToken).ConfigureAwait(false);
        using var reader = new TarReader(new MemoryStream(start, 0, length));
        return await reader.GetNextEntryAsync(copyData: false, cancellationToken).ConfigureAwait(false);
    }

    private async Task<Stream> OpenAsync(string path, CancellationToken cancellationToken)
    {
        var parameters = new ContainerPathStatParameters { Path = path };
        var response = await Containers.GetArchiveFromContainerAsync(containerId, parameters, statOnly: false, cancellationToken)
            .ConfigureAwait(false);
        return response.Stream!;
    }

    private async Task ExtractAsync(string path, Func<TarWriter, Task> writeAsync, CancellationToken cancellationToken)
    {
        using var archive = await TarEntries.PackAsync(writeAsync).ConfigureAwait(false);

        // The engine overwrites by default. The client sends its AllowOverwriteDirWithFile as the opposite parameter.
        var parameters = new CopyToContainerParameters { Path = path[..(path.LastIndexOf('/') + 1)] };
        await Containers.ExtractArchiveToContainerAsync(containerId, parameters, archive, cancellationToken).ConfigureAwait(false);
    }
}
