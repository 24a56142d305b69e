using Armadillo.Testing.Kits;

namespace Armadillo.Testing.MariaDb.Launch;

/// <summary>The command line of the server, and the files that it and its clients read.</summary>
internal static class ServerLaunch
{
    /// <summary>The database that is migrated, and that applications and tests with exclusive access use.</summary>
    public const string Database = "app";

    /// <summary>
    /// Replaces the entry point of an image, which would run the server as a user without access to the directory. Only the first start
    /// creates the users: a restart must keep what was changed since.
    /// </summary>
    private const string Script =
        "if [ ! -d \"$0/mysql\" ]; then mariadb-install-db --no-defaults --datadir=\"$0\" --auth-root-authentication-method=normal "
        + "--skip-test-db --skip-name-resolve --innodb-log-file-size=16M --loose-debug-no-sync --force --user=$(id -u) >&2 || exit; "
        + "set -- \"$@\" --init-file=\"$1\"; fi; shift; exec \"$@\" --user=$(id -u)";

    private static readonly string[] _options =
    [
        "--no-defaults", "--port={port}", "--datadir={data}", "--socket={temp}/s", "--skip-name-resolve", "--max-connections=500",

        // Debian and the official image set this in their option files. Both use its default collation.
        "--character-set-server=utf8mb4",

        // Losing data in a power failure is acceptable. Each commit reaches the operating system, so it survives a kill.
        "--innodb-flush-log-at-trx-commit=2", "--innodb-doublewrite=0", "--innodb-log-file-size=16M", "--sync-binlog=0",
        "--loose-debug-no-sync",

        // For the failure bundle.
        "--slow-query-log=1", "--long-query-time=0.2", "--log-output=TABLE",

        // For the reset: which tables were written, who holds locks, and no writes in flight while the server is suspended for a copy.
        "--userstat=1", "--plugin-load-add=metadata_lock_info", "--loose-innodb-use-native-aio=0",
    ];

    public static InstanceSpec CreateSpec(string name, string? image, IReadOnlyList<string> arguments)
    {
        var executable = image is null ? InstalledProgram.Find("mariadbd", "mariadb-server") : "mariadbd";
        var server = new ServerSpec("/bin/sh", ["-c", Script, "{data}", "{directory}/users.sql", executable, .. _options, .. arguments])
        {
            Name = name,
            Container = image is null ? null : new ContainerSpec(image),
            Readiness = Condition.LogLine("^Version: .* port: [1-9]").Then(Condition.Tcp()),
        }.ToInstanceSpec();
        return server with
        {
            Scheme = "mysql",
            Arguments = plan => [.. server.Arguments(plan), $"--bind-address={plan.Self.ListenAddress}"],
            Prepare = WriteFilesAsync,
            Access = DescribeAccess,
        };
    }

    /// <summary>Returns the option file with which client programs connect.</summary>
    public static string GetClientOptionsPath(InstanceDirectories directories) => Path.Combine(directories.Root, "client.cnf");

    private static async Task WriteFilesAsync(PlanContext plan, CancellationToken cancellationToken)
    {
        var password = await SecretFile.CreatePasswordAsync(plan, cancellationToken).ConfigureAwait(false);

        // The installed users have no password. root@localhost stays, because dumps name it as the definer of views and routines.
        var users = $"""
            DROP USER IF EXISTS root@'127.0.0.1', root@'::1';
            ALTER USER root@localhost IDENTIFIED BY '{password}';
            CREATE USER root@'%' IDENTIFIED BY '{password}';
            GRANT ALL ON *.* TO root@'%' WITH GRANT OPTION;

            """;
        var clientOptions = $"""
            [client]
            protocol=tcp
            host={plan.Self.Address}
            port={plan.Self.Port}
            user=root
            password={password}
            skip-ssl
            default-character-set=utf8mb4
            max-allowed-packet=1G

            """;
        await SecretFile.WriteAsync(Path.Combine(plan.Self.Directories.Root, "users.sql"), users, cancellationToken).ConfigureAwait(false);
        await SecretFile.WriteAsync(GetClientOptionsPath(plan.Self.Directories), clientOptions, cancellationToken).ConfigureAwait(false);
    }

    private static Dictionary<string, string> DescribeAccess(PlanContext plan)
    {
        var (password, address, port) = (SecretFile.ReadPassword(plan), plan.Self.Address, plan.Self.Port);
        return new()
        {
            // MySql.Data knows "Disabled", but not "None" as MySqlConnector does.
            ["connectionString"] = $"Server={address};Port={port};User ID=root;Database={Database};Password={password};"
                + "SSL Mode=Disabled;Allow User Variables=true",
            ["url"] = $"mysql://root:{password}@{address}:{port}/{Database}",
            ["user"] = "root",
            ["password"] = password,
        };
    }
}
