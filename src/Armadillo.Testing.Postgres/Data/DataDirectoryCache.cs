using Armadillo.Testing.DataCaches;

namespace Armadillo.Testing.Postgres.Data;

/// <summary>The cached data directories of PostgreSQL. The note of an entry is the password of the superuser.</summary>
internal sealed class DataDirectoryCache : DirectoryCache
{
    /// <summary>Directories that are empty in a server that has stopped, or may be.</summary>
    private static readonly string[] _directories =
    [
        "base/1", "global", "pg_commit_ts", "pg_dynshmem", "pg_logical/mappings", "pg_logical/snapshots", "pg_multixact/members",
        "pg_notify", "pg_replslot", "pg_serial", "pg_snapshots", "pg_stat", "pg_stat_tmp", "pg_subtrans", "pg_tblspc", "pg_twophase",
        "pg_wal/archive_status", "pg_xact",
    ];

    private DataDirectoryCache(string? directory)
        : base("postgres", directory, dataFile: "PG_VERSION", noteFile: "password")
    {
    }

    /// <summary>Opens the cache that a spec selects.</summary>
    public static DataDirectoryCache Open(string? directory) => new(directory);

    /// <summary>Tools that store caches may lose empty directories, which the server needs.</summary>
    protected override bool IsIntact(string data, string note) => _directories.All(name => Directory.Exists(Path.Combine(data, name)));

    /// <summary>Deletes the free space maps and the visibility maps. The server creates them again when it needs them.</summary>
    protected override void Trim(string data)
    {
        foreach (var file in Directory.EnumerateFiles(Path.Combine(data, "base"), "*_*", SearchOption.AllDirectories))
        {
            if (file.EndsWith("_fsm", StringComparison.Ordinal) || file.EndsWith("_vm", StringComparison.Ordinal))
            {
                File.Delete(file);
            }
        }
    }
}
