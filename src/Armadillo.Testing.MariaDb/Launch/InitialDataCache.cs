using Armadillo.Testing.DataCaches;

namespace Armadillo.Testing.MariaDb.Launch;

/// <summary>The cached data directories of MariaDB and MySQL.</summary>
/// <param name="directory">Where the entries are; null for the user's cache directory.</param>
internal sealed class InitialDataCache(string? directory) : DirectoryCache("mariadb", directory, dataFile: "ibdata1", noteFile: null)
{
    /// <summary>
    /// What MySQL creates at a start if it is missing: the UUID, keys and certificates, which no two servers share, and spare log files.
    /// </summary>
    private static readonly string[] _recreatedFiles = ["auto.cnf", "*.pem", "#ib_redo*_tmp"];

    /// <summary>Adds a directory that was just initialized, and that nothing else uses.</summary>
    public async Task AddAsync(string key, string data, CancellationToken cancellationToken)
    {
        foreach (var file in _recreatedFiles.SelectMany(pattern => Directory.GetFiles(data, pattern, SearchOption.AllDirectories)))
        {
            File.Delete(file);
        }

        await StoreAsync(key, data, note: "", cancellationToken).ConfigureAwait(false);
    }
}
