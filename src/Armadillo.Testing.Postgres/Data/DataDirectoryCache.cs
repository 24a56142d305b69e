using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Postgres.Data;

/// <summary>
/// Keeps prepared data directories for later starts, each under a key for everything that its content depends on. An entry appears complete or not
/// at all, whatever happens to the test host, and its data never changes. Beside it is a copy for the next start, which only has to rename it.
/// </summary>
/// <param name="root">The directory of the entries, which may also hold files of the user.</param>
/// <param name="isOwnRoot">Whether the library has chosen that directory, and may therefore change its mode.</param>
internal sealed class DataDirectoryCache(string root, bool isOwnRoot)
{
    private const int MaxEntries = 10;
    private const int KeyLength = 32;
    private const string UnfinishedSuffix = ".unfinished";
    private const string NextCopyName = "next";

    /// <summary>Directories that are empty in a server that has stopped, or may be.</summary>
    private static readonly string[] _directories =
        ["base/1", "global", "pg_commit_ts", "pg_dynshmem", "pg_logical/mappings", "pg_logical/snapshots", "pg_multixact/members", "pg_notify", "pg_replslot", "pg_serial", "pg_snapshots", "pg_stat", "pg_stat_tmp", "pg_subtrans", "pg_tblspc", "pg_twophase", "pg_wal/archive_status", "pg_xact"];

    private static readonly string[] _entryParts = ["data", NextCopyName, "password"];

    /// <summary>A younger entry may still be in use by another test host.</summary>
    private static readonly TimeSpan _minDeletionAge = TimeSpan.FromHours(1);

    /// <summary>Opens the cache that a spec selects. When it cannot be written, as in a read-only home, another one below the directory for temporary files is used.</summary>
    public static DataDirectoryCache Open(string? directory)
    {
        var root = directory is not null ? Path.GetFullPath(directory) : Path.Combine(ServerDirectory.Cache, "postgres");
        try
        {
            // An existing directory that the user has chosen keeps its mode. Each entry is private anyway.
            if (directory is null || !Directory.Exists(root))
            {
                ServerDirectory.CreatePrivate(root);
            }

            var probe = CreateUnfinishedPath(Path.Combine(root, "probe"));
            Directory.CreateDirectory(probe);
            Directory.Delete(probe);
            return new DataDirectoryCache(root, isOwnRoot: directory is null);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var substitute = Path.Combine(Path.GetTempPath(), $"armadillo-testing-{Environment.UserName}", Migration.Hash([root]));
            return new DataDirectoryCache(substitute, isOwnRoot: true);
        }
    }

    /// <summary>Copies an entry into an empty directory. An entry that cannot be used is removed, so that a new one takes its place.</summary>
    /// <returns>The password of the superuser; <see langword="null"/> when there is no such entry.</returns>
    public async Task<string?> TryRestoreAsync(string key, string target, CancellationToken cancellationToken)
    {
        var entry = Path.Combine(root, key);
        if (!Directory.Exists(entry))
        {
            return null;
        }

        try
        {
            var password = await File.ReadAllTextAsync(Path.Combine(entry, "password"), cancellationToken).ConfigureAwait(false);
            if (IsComplete(Path.Combine(entry, "data"), target))
            {
                Directory.SetLastWriteTimeUtc(entry, TimeProvider.System.GetUtcNow().UtcDateTime);
                if (!IsComplete(Path.Combine(entry, NextCopyName), target) || !TryMove(Path.Combine(entry, NextCopyName), target))
                {
                    await ServerDirectory.CopyAsync(Path.Combine(entry, "data"), target, cancellationToken).ConfigureAwait(false);
                }

                return password;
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

    /// <summary>Tools that store caches may lose empty directories, which the server needs, or the owner.</summary>
    /// <param name="data">Data directory in the cache.</param>
    /// <param name="target">The directory for the copy, which belongs to the server's user.</param>
    private static bool IsComplete(string data, string target) =>
        File.Exists(Path.Combine(data, "PG_VERSION")) && _directories.All(name => Directory.Exists(Path.Combine(data, name))) && ServerDirectory.HaveSameOwner(data, target);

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

    /// <summary>Creates the copy for the next start unless it exists. A failure is harmless: the next start then copies the data itself.</summary>
    public async Task PrepareNextCopyAsync(string key)
    {
        var entry = Path.Combine(root, key);
        var next = Path.Combine(entry, NextCopyName);
        if (!Directory.Exists(entry) || Directory.Exists(next))
        {
            return;
        }

        var unfinished = CreateUnfinishedEntry(entry);
        try
        {
            await ServerDirectory.CopyAsync(Path.Combine(entry, "data"), Path.Combine(unfinished, NextCopyName), CancellationToken.None).ConfigureAwait(false);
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
    public async Task StoreAsync(string key, string source, string password, CancellationToken cancellationToken)
    {
        var entry = Path.Combine(root, key);
        if (Directory.Exists(entry))
        {
            return;
        }

        var unfinished = CreateUnfinishedEntry(entry);
        Directory.CreateDirectory(Path.Combine(unfinished, "data"));
        try
        {
            await ServerDirectory.CopyAsync(source, Path.Combine(unfinished, "data"), cancellationToken).ConfigureAwait(false);
            DeleteMaps(Path.Combine(unfinished, "data", "base"));
            await SecretFile.WriteAsync(Path.Combine(unfinished, "password"), password, cancellationToken).ConfigureAwait(false);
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

    /// <summary>Deletes the free space maps and the visibility maps. The server creates them again when it needs them; until then, there is less to copy.</summary>
    private static void DeleteMaps(string databasesDirectory)
    {
        foreach (var file in Directory.EnumerateFiles(databasesDirectory, "*_*", SearchOption.AllDirectories).Where(file => file.EndsWith("_fsm", StringComparison.Ordinal) || file.EndsWith("_vm", StringComparison.Ordinal)))
        {
            File.Delete(file);
        }
    }

    /// <summary>Returns a new path for a directory that may be incomplete. Only the checksum in its name shows that it is ours.</summary>
    internal static string CreateUnfinishedPath(string entry)
    {
        var path = $"{entry}.{Guid.NewGuid().ToString("N")[..8]}";
        return $"{path}.{GetChecksum(Path.GetFileName(path))}{UnfinishedSuffix}";
    }

    private static string GetChecksum(string name) => Migration.Hash([nameof(Armadillo), name])[..8];

    private static bool IsUnfinished(DirectoryInfo directory) => directory.Name.Split('.') is [var key, var random, _, _]
        && directory.Name == $"{key}.{random}.{GetChecksum($"{key}.{random}")}{UnfinishedSuffix}";

    /// <summary>Whether a directory has a key as its name, and exactly the content that all releases give an entry.</summary>
    private static bool IsEntry(DirectoryInfo directory)
    {
        try
        {
            return directory.Name.Length == KeyLength && directory.Name.All(char.IsAsciiHexDigitLower)
                && File.Exists(Path.Combine(directory.FullName, "password"))
                && File.Exists(Path.Combine(directory.FullName, "data", "PG_VERSION"))
                && directory.EnumerateFileSystemInfos().All(part => _entryParts.Contains(part.Name));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private string CreateUnfinishedEntry(string entry)
    {
        var unfinished = CreateUnfinishedPath(entry);
        if (isOwnRoot)
        {
            ServerDirectory.CreatePrivate(root);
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
        var directories = new DirectoryInfo(root).GetDirectories().Where(directory => directory.LinkTarget is null).ToList();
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
