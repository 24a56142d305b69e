using Armadillo.Testing.Postgres.Databases;

namespace Armadillo.Testing.Postgres.Data;

/// <summary>Finds the tablespaces that a copy of the data directory lacks, because it has only links to them.</summary>
internal static class Tablespaces
{
    public const string Remedy = "To keep a tablespace in the data directory, run SET allow_in_place_tablespaces = on, "
        + "and create it with LOCATION ''.";

    /// <summary>Returns their locations, as the server sees them.</summary>
    public static List<string> FindOutside(Instance server)
    {
        var links = new DirectoryInfo(Path.Combine(server.Directories.Data, "pg_tblspc"));
        return links.Exists ? [.. links.EnumerateFileSystemInfos().Select(link => link.LinkTarget).OfType<string>()] : [];
    }

    /// <summary>Returns the name of the directory that the server creates in a location.</summary>
    public static async Task<string> ReadDirectoryNameAsync(SuperuserClient client, CancellationToken cancellationToken)
    {
        const string Query =
            "SELECT concat('PG_', current_setting('server_version_num')::int / 10000, '_', catalog_version_no) FROM pg_control_system()";
        return (await client.QueryAsync(Query, row => row.GetString(0), cancellationToken).ConfigureAwait(false))[0];
    }

    /// <summary>Deletes the files of tablespaces that a server no longer has, so that their locations can be used again.</summary>
    /// <remarks>CREATE TABLESPACE fails unless it can create the directory for its version, so that directory is the server's.</remarks>
    public static void DeleteFiles(IEnumerable<string> locations, string versionDirectory)
    {
        foreach (var directory in locations.Select(location => Path.Combine(location, versionDirectory)).Where(Directory.Exists))
        {
            Directory.Delete(directory, recursive: true);
        }
    }
}
