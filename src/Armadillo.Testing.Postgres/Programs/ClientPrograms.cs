using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Databases;

namespace Armadillo.Testing.Postgres.Programs;

/// <summary>Runs the client programs of a server on one of its databases: those of this machine, or those in the server's container.</summary>
/// <param name="installation">The programs of this machine; <see langword="null"/> for a server in a container.</param>
/// <param name="server">The server.</param>
internal sealed class ClientPrograms(PostgresInstallation? installation, Instance server)
{
    /// <summary>Where a server in a container has its socket, which needs no password.</summary>
    public const string SocketDirectory = "/var/run/postgresql";

    /// <summary>The port to connect to. Default: that of the server.</summary>
    public int? Port { get; init; }

    /// <summary>Runs <c>psql</c>, <c>pg_dump</c> or <c>pg_restore</c>.</summary>
    /// <param name="program">Name of the program.</param>
    /// <param name="getArguments">Returns its arguments for the path of the file and the connection string of the database.</param>
    /// <param name="database">The database.</param>
    /// <param name="file">The file that it reads or writes.</param>
    /// <param name="writesFile">Whether it writes the file.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <param name="workingDirectory">Where a program of this machine runs. Default: the current directory.</param>
    public async Task<(int ExitCode, string Output)> RunAsync(string program, Func<string, string, string[]> getArguments, PostgresDatabase database, string file, bool writesFile, CancellationToken cancellationToken, string workingDirectory = "")
    {
        var connectionOptions = $"port={Port ?? server.Endpoint!.Port} "
            + $"user={SqlText.QuoteForLibpq(database.User)} dbname={SqlText.QuoteForLibpq(database.Name)}";
        if (installation is not null)
        {
            return await CommandRunner.RunAsync(
                installation.GetPath(program),
                getArguments(Path.GetFullPath(file), $"{database.Address.ComposeLibpqOptions()} {connectionOptions}"),
                cancellationToken,
                new Dictionary<string, string> { ["PGPASSWORD"] = database.Password, ["PGCLIENTENCODING"] = "UTF8" },
                workingDirectory).ConfigureAwait(false);
        }

        // The container can only access the topology's directory. Several programs may run at the same time.
        var sharedDirectory = Directory.CreateDirectory(Path.Combine(server.Directories.Root, $"exchange-{Guid.NewGuid():N}")).FullName;
        try
        {
            var startDirectory = workingDirectory.Length > 0 ? workingDirectory : Path.GetDirectoryName(file)!;
            var files = writesFile ? [file] : SqlFiles.FindWithNeighbours(file, startDirectory);
            var copy = new ScriptCopy(files, startDirectory, sharedDirectory, server.Plan.Allocation.GetServerPath);
            await copy.WriteAsync(withFiles: !writesFile, cancellationToken).ConfigureAwait(false);

            // Scripts name files beside them.
            string[] changeDirectory = program == "psql" ? ["-c", $"\\cd '{copy.GetServerPath(startDirectory)}'"] : [];
            var arguments = getArguments(copy.GetServerPath(file), $"host={SocketDirectory} {connectionOptions}");
            var (exitCode, output) = await server.RunInContainerAsync(
                [program, .. changeDirectory, .. arguments], sharedDirectory, cancellationToken).ConfigureAwait(false);
            if (writesFile && exitCode == 0)
            {
                System.IO.File.Copy(copy.GetPath(file), file, overwrite: true);
            }

            return (exitCode, copy.RestorePaths(output).Trim());
        }
        finally
        {
            Directory.Delete(sharedDirectory, recursive: true);
        }
    }

    /// <summary>The same, with an exception that names the owner of the database when the program fails.</summary>
    public async Task RunAsync(string owner, string program, Func<string, string, string[]> getArguments, PostgresDatabase database,
        string file, bool writesFile, CancellationToken cancellationToken)
    {
        var (exitCode, output) = await RunAsync(program, getArguments, database, file, writesFile, cancellationToken).ConfigureAwait(false);
        if (exitCode != 0)
        {
            throw new IOException($"{program} failed for '{owner}': {output}");
        }
    }
}
