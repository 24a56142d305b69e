using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Postgres.Programs;

namespace Armadillo.Testing.Postgres.Replication;

/// <summary>Fills the data directory of a replica with a copy of its primary.</summary>
internal static class BaseBackup
{
    /// <summary>
    /// Lets a container make its own copy, because its files may be on another machine. The first argument is the connection string of
    /// the primary, the others go to the server.
    /// </summary>
    public const string ContainerScript = $"""
        set -e
        if [ ! -s "$PGDATA/PG_VERSION" ]; then
          pg_basebackup {Options} --pgdata="$PGDATA" --dbname="$1"
          chmod 700 "$PGDATA"
          : > "$PGDATA/{StandbySignal}"
        fi
        shift
        exec postgres "$@"
        """;

    /// <summary>The slot of the replica keeps the log, so no second connection has to stream it.</summary>
    private const string Options = "--checkpoint=fast --wal-method=fetch --no-sync --no-manifest --no-password";

    private const string StandbySignal = "standby.signal";

    /// <summary>Returns the file from which a replica reads the password of its primary.</summary>
    public static string GetPasswordFile(InstanceDirectories replica) => Path.Combine(replica.Root, "pgpass");

    /// <summary>Returns the connection string with which a replica reaches its primary at a port.</summary>
    public static string GetConnectionString(InstanceAllocation replica, int port, string superuser)
    {
        var passwordFile = SqlText.QuoteForLibpq(replica.GetServerPath(GetPasswordFile(replica.Directories)));
        return string.Create(
            CultureInfo.InvariantCulture,
            $"host=127.0.0.1 port={port} user={superuser} passfile={passwordFile} sslmode=disable gssencmode=disable");
    }

    /// <summary>Replaces the data of a replica that is not running.</summary>
    /// <param name="installation">The programs; null for a container, which makes the copy when it finds its directory empty.</param>
    /// <param name="primary">The primary.</param>
    /// <param name="replica">The replica.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <exception cref="IOException">The copy failed.</exception>
    public static async Task ReplaceAsync(
        PostgresInstallation? installation, Instance primary, Instance replica, CancellationToken cancellationToken)
    {
        // The directory itself stays: a server finds the shared memory of a killed one by its inode.
        var data = new DirectoryInfo(replica.Directories.Data);
        Array.ForEach(data.GetDirectories(), directory => directory.Delete(recursive: true));
        Array.ForEach(data.GetFiles(), file => file.Delete());
        if (installation is null)
        {
            // The container's script makes the copy at its next start.
            await replica.ClearCopiedDataAsync(cancellationToken).ConfigureAwait(false);
            return;
        }

        if (!OperatingSystem.IsWindows())
        {
            data.UnixFileMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        }

        var access = PostgresAccess.FromInstance(primary);
        var connectionString = GetConnectionString(replica.Plan.Allocation, access.Port, access.Names.Superuser);
        var (program, arguments) = SystemUser.Wrap(
            SystemUser.Find(),
            installation.GetPath("pg_basebackup"),
            [.. Options.Split(' '), $"--pgdata={data.FullName}", $"--dbname={connectionString}"]);
        var (exitCode, output) = await CommandRunner.RunAsync(
            program, arguments, cancellationToken, workingDirectory: replica.Directories.Root).ConfigureAwait(false);
        if (exitCode != 0)
        {
            throw new IOException($"{primary.Name} could not be copied for {replica.Name}: {output}");
        }

        // This gives the file to the user of the server, which must be able to open it.
        await SecretFile.WriteAsync(Path.Combine(data.FullName, StandbySignal), "", cancellationToken).ConfigureAwait(false);
    }
}
