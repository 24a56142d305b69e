using System.Formats.Tar;
using System.Globalization;
using Armadillo.Testing.Containers.Images;

namespace Armadillo.Testing.Containers.Launch;

/// <summary>Adds files of this machine to an archive for a container, with an owner and a mode that let its server use them.</summary>
internal sealed class CopiedFiles(TarWriter writer, ContainerLaunch container)
{
    private const UnixFileMode Private = (UnixFileMode)0b111_000_000;
    private const UnixFileMode OpenDirectory = (UnixFileMode)0b111_111_111;

    /// <summary>Not writable by others, because MariaDB ignores such an option file.</summary>
    private const UnixFileMode OpenFile = (UnixFileMode)0b111_101_101;

    /// <summary>Adds a file, or a directory with its content.</summary>
    /// <param name="source">Its path on this machine.</param>
    /// <param name="target">Its path in the container.</param>
    /// <param name="isSkipped">Whether a path below a directory is left out. Default: none is.</param>
    internal async Task AddAsync(string source, string target, Func<string, bool>? isSkipped = null)
    {
        var name = target.TrimStart('/');
        await (container.Paths.AreSeparate && new FileInfo(source).LinkTarget is null
            ? AddWithNewModeAsync(source, name)
            : TarEntries.AddAsync(writer, source, name, CancellationToken.None)).ConfigureAwait(false);
        if (new DirectoryInfo(source) is not { Exists: true, LinkTarget: null })
        {
            return;
        }

        foreach (var path in Directory.EnumerateFileSystemEntries(source).Where(path => isSkipped?.Invoke(path) != true))
        {
            await AddAsync(path, $"{target}/{Path.GetFileName(path)}", isSkipped).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// A host without Linux paths has no Linux owners and modes either. The files belong to the container's user when the spec gives its
    /// number. Otherwise only the image knows the number, so they are open to every user of the container.
    /// </summary>
    private async Task AddWithNewModeAsync(string source, string name)
    {
        var isDirectory = Directory.Exists(source);
        var ids = (container.Spec.User ?? "").Split(':').Select(ParseId).ToList();
        var entry = new PaxTarEntry(isDirectory ? TarEntryType.Directory : TarEntryType.RegularFile, name)
        {
            ModificationTime = File.GetLastWriteTimeUtc(source),
            Uid = ids[0] ?? 0,
            Gid = ids.ElementAtOrDefault(1) ?? 0,
            Mode = ids[0] > 0 ? Private : isDirectory ? OpenDirectory : OpenFile,
        };
        using var content = isDirectory ? null : File.Open(source, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        if (content is not null)
        {
            entry.DataStream = content;
        }

        await writer.WriteEntryAsync(entry).ConfigureAwait(false);
    }

    private static int? ParseId(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id) ? id : null;
}
