using System.ComponentModel;
using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.DataCaches;

/// <summary>
/// Keeps the prepared data directories of a kit for later starts, each under a key for everything that its content depends on. An entry
/// appears complete or not at all, whatever happens to the test host, and its data never changes.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class DirectoryCache
{
    private const int MaxEntries = 10;
    private const int KeyLength = 32;
    private const string UnfinishedSuffix = ".unfinished";
    private const string NextCopyName = "next";

    /// <summary>A younger entry may still be in use by another test host.</summary>
    private static readonly TimeSpan _minDeletionAge = TimeSpan.FromHours(1);

    /// <summary>The directory of the entries, which may also hold files of the user.</summary>
    private readonly string _root;

    /// <summary>Whether the library has chosen that directory, and may therefore change its mode.</summary>
    private readonly bool _isOwnRoot;

    private readonly string _dataFile;
    private readonly string _noteFile;

    /// <summary>Opens a cache. If it cannot be written, as in a read-only home, one among the temporary files takes its place.</summary>
    /// <param name="name">The name of the kit's directory in <see cref="ServerDirectory.Cache"/>.</param>
    /// <param name="directory">The directory that the user has chosen instead; <see langword="null"/> for none.</param>
    /// <param name="dataFile">A file that every data directory has.</param>
    /// <param name="noteFile">The name of the private file in which an entry keeps its note.</param>
    protected DirectoryCache(string name, string? directory, string dataFile, string noteFile)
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

    /// <summary>Copies an entry into an empty directory. An entry that cannot be used is removed, so that it is stored anew.</summary>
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
            var note = await File.ReadAllTextAsync(Path.Combine(entry, _noteFile), cancellationToken).ConfigureAwait(false);
            if (IsComplete(Path.Combine(entry, "data"), note, target))
            {
                Directory.SetLastWriteTimeUtc(entry, TimeProvider.System.GetUtcNow().UtcDateTime);
                var next = Path.Combine(entry, NextCopyName);
                if (!IsComplete(next, note, target) || !TryMove(next, target))
                {
                    await ServerDirectory.CopyAsync(Path.Combine(entry, "data"), target, cancellationToken).ConfigureAwait(false);
                }

                return note;
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It belongs to somebody else, or a part is missing.
        }

        Remove(entry);
        foreach (var file in Directory.GetFiles(target))
        {
            File.Delete(file);
        }

        foreach (var directory in Directory.GetDirectories(target))
        {
            Directory.Delete(directory, recursive: true);
        }

        return null;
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
    public async Task StoreAsync(string key, string source, string note, CancellationToken cancellationToken)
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
            await SecretFile.WriteAsync(Path.Combine(unfinished, _noteFile), note, cancellationToken).ConfigureAwait(false);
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
    }

    /// <summary>Returns a new path for a directory that may be incomplete. Only the checksum in its name shows that it is ours.</summary>
    internal static string CreateUnfinishedPath(string entry)
    {
        var path = $"{entry}.{Guid.NewGuid().ToString("N")[..8]}";
        return $"{path}.{GetChecksum(Path.GetFileName(path))}{UnfinishedSuffix}";
    }

    /// <summary>Returns whether the server can use a stored directory. Tools that store caches may lose parts of it.</summary>
    /// <param name="data">The directory.</param>
    /// <param name="note">The note of its entry.</param>
    protected abstract bool IsIntact(string data, string note);

    /// <summary>Deletes what the server does not need from the copy that is being stored. Default: nothing.</summary>
    protected virtual void Trim(string data)
    {
    }

    /// <param name="data">Data directory in the cache.</param>
    /// <param name="note">The note of its entry.</param>
    /// <param name="target">The directory for the copy, which belongs to the server's user.</param>
    private bool IsComplete(string data, string note, string target) =>
        File.Exists(Path.Combine(data, _dataFile)) && IsIntact(data, note) && ServerDirectory.HaveSameOwner(data, target);

    private static string GetChecksum(string name) => CreateKey([nameof(Armadillo), name])[..8];

    private static bool IsUnfinished(DirectoryInfo directory) => directory.Name.Split('.') is [var key, var random, _, _]
        && directory.Name == $"{key}.{random}.{GetChecksum($"{key}.{random}")}{UnfinishedSuffix}";

    /// <summary>Whether a directory has a key as its name, and exactly the content that all releases give an entry.</summary>
    private bool IsEntry(DirectoryInfo directory)
    {
        try
        {
            return directory.Name.Length == KeyLength && directory.Name.All(char.IsAsciiHexDigitLower)
                && File.Exists(Path.Combine(directory.FullName, _noteFile))
                && File.Exists(Path.Combine(directory.FullName, "data", _dataFile))
                && directory.EnumerateFileSystemInfos().All(part => part.Name is "data" or NextCopyName || part.Name == _noteFile);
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

    private void DeleteOldEntries()
    {
        var directories = new DirectoryInfo(_root).GetDirectories().Where(directory => directory.LinkTarget is null).ToList();
        var surplus = directories.Where(IsEntry).OrderByDescending(entry => entry.LastWriteTimeUtc).Skip(MaxEntries);
        foreach (var directory in directories.Where(IsUnfinished).Concat(surplus))
        {
            if (TimeProvider.System.GetUtcNow() - directory.LastWriteTimeUtc > _minDeletionAge)
            {
                Remove(directory.FullName);
            }
        }
    }
}
