using Armadillo.Testing.DataCaches;

namespace Armadillo.Testing.Postgres.Data;

/// <summary>The cached data directories of PostgreSQL. The note of an entry is the password of the superuser.</summary>
internal sealed class DataDirectoryCache : DirectoryCache
{
    private DataDirectoryCache(string? directory)
        : base("postgres", directory, dataFile: "PG_VERSION", noteFile: "password")
    {
    }

    /// <summary>Opens the cache that a spec selects.</summary>
    public static DataDirectoryCache Open(string? directory) => new(directory);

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
