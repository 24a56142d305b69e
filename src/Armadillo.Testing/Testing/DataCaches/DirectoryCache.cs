using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.DataCaches;

/// <summary>
/// Keeps the prepared data directories of a kit for later starts, each under a key for everything that its content depends on. An entry
/// appears complete or not at all, whatever happens to the test host, and its data never changes. Checksums show whether something else
/// has damaged it.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class DirectoryCache
{
    private const int MaxEntries = 10;
    private const int KeyLength = 32;
    private const string UnfinishedSuffix = ".unfinished";
    private const string NextCopyName = "next";
    private const string ChecksumsName = "checksums";

    /// <summary>The file with the ID of the only process that uses an entry.</summary>
    private const string ProcessName = "process";

    /// <summary>A younger entry may still be in use by another test host.</summary>
    private static readonly TimeSpan _minDeletionAge = TimeSpan.FromHours(1);

    /// <summary>The directory of the entries, which may also hold files of the user.</summary>
    private readonly string _root;

    /// <summary>Whether the library has chosen that directory, and may therefore change its mode.</summary>
    private readonly bool _isOwnRoot;

    private readonly string _dataFile;
    private readonly string? _noteFile;

    /// <summary>Opens a cache. If it cannot be written, as in a read-only home, one among the temporary files takes its place.</summary>
    /// <param name="name">The name of the kit's directory in <see cref="ServerDirectory.Cache"/>.</param>
    /// <param name="directory">The directory that the user has chosen instead; <see langword="null"/> for none.</param>
    /// <param name="dataFile">A file that every data directory has.</param>
    /// <param name="noteFile">The name of the private file in which an entry keeps its note; <see langword="null"/> for none.</param>
    protected DirectoryCache(string name, string? directory, string dataFile, string? noteFile)
    {
        (_dataFile, _noteFile) = (dataFile, noteFile);
        _root = directory is not null ? Path.GetFullPath(directory) : Path.Combine(ServerDirectory.Cache, name);
        _isOwnRoot = directory is null;
        try
        {
            // An existing directory that the user has chosen keeps its mode. Each entry is private anyway.
            if (_isOwnRoot || !Directory.Exists(_root))
            {
                ServerDirectory.CreatePrivate(_root);
            }

            var probe = CreateUnfinishedPath(Path.Combine(_root, "probe"));
            Directory.CreateDirectory(probe);
            Directory.Delete(probe);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _root = Path.Combine(Path.GetTempPath(), $"armadillo-testing-{Environment.UserName}", CreateKey([_root]));
            _isOwnRoot = true;
        }
    }

    /// <summary>Returns the key for the things on which the content of an entry depends.</summary>
    public static string CreateKey(IEnumerable<string> inputs) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', inputs))))[..KeyLength];

    /// <summary>Copies an entry into an empty directory. A damaged entry is removed, so that it is stored anew.</summary>
    /// <returns>The note of the entry; <see langword="null"/> when there is no such entry.</returns>
    public async Task<string?> TryRestoreAsync(string key, string target, CancellationToken cancellationToken)
    {
        var entry = Path.Combine(_root, key);
        if (!Directory.Exists(entry))
        {
            return null;
        }

        try
        {
            if (await TryRestoreEntryAsync(entry, target, cancellationToken).ConfigureAwait(false) is { } note)
            {
                return note;
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It belongs to somebody else, or a part is missing.
        }

        Remove(entry);
        Empty(target);
        return null;
    }

    /// <returns>The note; null when the entry cannot be used.</returns>
    private async Task<string?> TryRestoreEntryAsync(string entry, string target, CancellationToken cancellationToken)
    {
        var checksums = await File.ReadAllTextAsync(Path.Combine(entry, ChecksumsName), cancellationToken).ConfigureAwait(false);
        var note = _noteFile is null
            ? ""
            : await File.ReadAllTextAsync(Path.Combine(entry, _noteFile), cancellationToken).ConfigureAwait(false);
        var (data, next) = (Path.Combine(entry, "data"), Path.Combine(entry, NextCopyName));
        if (!IsUsable(data, target))
        {
            return null;
        }

        // The copy is checked instead of its source, because another test host may remove the entry meanwhile.
        Directory.SetLastWriteTimeUtc(entry, TimeProvider.System.GetUtcNow().UtcDateTime);
        if (IsUsable(next, target) && TryMove(next, target))
        {
            if (Checksums.Describe(target, note) == checksums)
            {
                return note;
            }

            Empty(target);
        }

        await ServerDirectory.CopyAsync(data, target, cancellationToken).ConfigureAwait(false);
        return Checksums.Describe(target, note) == checksums ? note : null;
    }

    private static void Empty(string directory)
    {
        Array.ForEach(Directory.GetFiles(directory), File.Delete);
        Array.ForEach(Directory.GetDirectories(directory), child => Directory.Delete(child, recursive: true));
    }

    private static void Remove(string entry)
    {
        // Renamed first, so that a later run recognizes the rest of an interrupted deletion.
        var unfinished = CreateUnfinishedPath(Path.Combine(Path.GetDirectoryName(entry)!, "removed"));
        try
        {
            Directory.Move(entry, unfinished);
            Directory.Delete(unfinished, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A later run deletes what remains.
        }
    }

    /// <summary>Creates a copy that the next start only has to rename. After a failure, that start copies the data itself.</summary>
    public async Task PrepareNextCopyAsync(string key)
    {
        var entry = Path.Combine(_root, key);
        var next = Path.Combine(entry, NextCopyName);
        if (!Directory.Exists(entry) || Directory.Exists(next))
        {
            return;
        }

        var unfinished = CreateUnfinishedEntry(entry);
        try
        {
            await ServerDirectory.CopyAsync(Path.Combine(entry, "data"), Path.Combine(unfinished, NextCopyName), CancellationToken.None)
                .ConfigureAwait(false);
            TryMove(Path.Combine(unfinished, NextCopyName), next);
            DeleteOldEntries();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The disk is full, or another test host deletes the entry.
        }
        finally
        {
            Remove(unfinished);
        }
    }

    /// <summary>Adds a copy of a data directory whose server does not run. Does nothing when another test host was faster.</summary>
    /// <param name="key">The key of the entry.</param>
    /// <param name="source">The data directory.</param>
    /// <param name="note">What a start needs besides the data, such as a password. Empty in a cache without notes.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public Task StoreAsync(string key, string source, string note, CancellationToken cancellationToken) =>
        StoreAsync(key, source, note, processId: null, cancellationToken);

    /// <summary>Does the same for a key that no other process uses. A later run deletes the entry.</summary>
    public Task StoreForThisRunAsync(string key, string source, string note, CancellationToken cancellationToken) =>
        StoreAsync(key, source, note, Environment.ProcessId, cancellationToken);

    private async Task StoreAsync(string key, string source, string note, int? processId, CancellationToken cancellationToken)
    {
        var entry = Path.Combine(_root, key);
        if (Directory.Exists(entry))
        {
            return;
        }

        var unfinished = CreateUnfinishedEntry(entry);
        Directory.CreateDirectory(Path.Combine(unfinished, "data"));
        try
        {
            await ServerDirectory.CopyAsync(source, Path.Combine(unfinished, "data"), cancellationToken).ConfigureAwait(false);
            Trim(Path.Combine(unfinished, "data"));
            await WriteAsync(ChecksumsName, Checksums.Describe(Path.Combine(unfinished, "data"), note)).ConfigureAwait(false);
            if (_noteFile is not null)
            {
                await WriteAsync(_noteFile, note).ConfigureAwait(false);
            }

            if (processId is { } id)
            {
                await WriteAsync(ProcessName, id.ToString(CultureInfo.InvariantCulture)).ConfigureAwait(false);
            }

            Directory.Move(unfinished, entry);
        }
        catch (Exception e)
        {
            Directory.Delete(unfinished, recursive: true);
            if (e is not IOException || !Directory.Exists(entry))
            {
                throw;
            }
        }

        DeleteOldEntries();

        Task WriteAsync(string name, string text) => SecretFile.WriteAsync(Path.Combine(unfinished, name), text, cancellationToken);
    }

    /// <summary>Returns a new path for a directory that may be incomplete. Only the checksum in its name shows that it is ours.</summary>
    internal static string CreateUnfinishedPath(string entry)
    {
        var path = $"{entry}.{Guid.NewGuid().ToString("N")[..8]}";
        return $"{path}.{GetChecksum(Path.GetFileName(path))}{UnfinishedSuffix}";
    }

    /// <summary>Deletes what the server does not need from the copy that is being stored. Default: nothing.</summary>
    protected virtual void Trim(string data)
    {
    }

    /// <param name="data">Data directory in the cache.</param>
    /// <param name="target">The directory for the copy, which belongs to the server's user.</param>
    private bool IsUsable(string data, string target) =>
        File.Exists(Path.Combine(data, _dataFile)) && ServerDirectory.HaveSameOwner(data, target);

    private static string GetChecksum(string name) => CreateKey([nameof(Armadillo), name])[..8];

    private static bool IsUnfinished(DirectoryInfo directory) => directory.Name.Split('.') is [var key, var random, _, _]
        && directory.Name == $"{key}.{random}.{GetChecksum($"{key}.{random}")}{UnfinishedSuffix}";

    /// <summary>Whether a directory has a key as its name, and only the content that a release gives an entry.</summary>
    private bool IsEntry(DirectoryInfo directory)
    {
        try
        {
            return directory.Name.Length == KeyLength && directory.Name.All(char.IsAsciiHexDigitLower)
                && File.Exists(Path.Combine(directory.FullName, _noteFile ?? ChecksumsName))
                && File.Exists(Path.Combine(directory.FullName, "data", _dataFile))
                && directory.EnumerateFileSystemInfos()
                    .All(part => part.Name is "data" or NextCopyName or ChecksumsName or ProcessName || part.Name == _noteFile);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private string CreateUnfinishedEntry(string entry)
    {
        var unfinished = CreateUnfinishedPath(entry);
        if (_isOwnRoot)
        {
            ServerDirectory.CreatePrivate(_root);
        }

        ServerDirectory.CreatePrivate(unfinished);
        return unfinished;
    }

    /// <summary>Renames a directory; an empty one at the target is replaced.</summary>
    /// <returns>Whether it was there, and on the same disk.</returns>
    private static bool TryMove(string source, string target)
    {
        try
        {
            if (!Directory.Exists(source))
            {
                return false;
            }

            if (Directory.Exists(target))
            {
                Directory.Delete(target);
            }

            Directory.Move(source, target);
            return true;
        }
        catch (IOException)
        {
            // Another test host was faster.
            return false;
        }
    }

    private static bool IsOfEndedRun(DirectoryInfo entry)
    {
        var file = Path.Combine(entry.FullName, ProcessName);
        try
        {
            if (File.Exists(file) && int.TryParse(File.ReadAllText(file), CultureInfo.InvariantCulture, out var id))
            {
                Process.GetProcessById(id).Dispose();
            }

            return false;
        }
        catch (Exception e) when (e is ArgumentException or IOException)
        {
            // There is no such process, or another test host removes the entry already.
            return true;
        }
    }

    private void DeleteOldEntries()
    {
        var directories = new DirectoryInfo(_root).GetDirectories().Where(directory => directory.LinkTarget is null).ToList();
        var entries = directories.Where(IsEntry).ToLookup(IsOfEndedRun);
        foreach (var entry in entries[true])
        {
            Remove(entry.FullName);
        }

        var surplus = entries[false].OrderByDescending(entry => entry.LastWriteTimeUtc).Skip(MaxEntries);
        foreach (var directory in directories.Where(IsUnfinished).Concat(surplus))
        {
            if (TimeProvider.System.GetUtcNow() - directory.LastWriteTimeUtc > _minDeletionAge)
            {
                Remove(directory.FullName);
            }
        }
    }
}
