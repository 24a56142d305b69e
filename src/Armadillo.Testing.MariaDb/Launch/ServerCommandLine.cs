using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb.Clients;
using Armadillo.Testing.MariaDb.Connections;

namespace Armadillo.Testing.MariaDb.Launch;

/// <summary>
/// The shell script that starts each product, and its options. The script replaces the entry point of an image, which would run the server
/// as a user without access to the directory. Only the first start creates the users: a restart must keep what was changed since.
/// </summary>
internal static partial class ServerCommandLine
{
    /// <summary>
    /// Gets the data directory, the file with the users, the installer and its options, and the server's command line. The installer
    /// must not get <c>--user</c>: it would run <c>chown</c> on each word of the directory's path, and on the machine's own PAM helper.
    /// </summary>
    private const string MariaDbScript =
        InitialData.Check + "if [ ! -d \"$0/mysql\" ]; then PATH=\"${4%/*}:$PATH\"; "
        + InitialData.Take + "\"$2\" --no-defaults --datadir=\"$0\" "
        + "--auth-root-authentication-method=normal --skip-test-db --skip-name-resolve --innodb-log-file-size=16M --loose-debug-no-sync "
        + "--force --rpm $3 >&2 || exit; "
        + InitialData.Leave + "set -- \"$@\" --init-file=\"$1\" $first; fi; shift 3; exec \"$@\" --user=$(id -u)";

    /// <summary>Gets the data directory, the file with the users, and the server's command line.</summary>
    private const string MySqlScript =
        InitialData.Check + "users=$1; shift; if [ ! -d \"$0/mysql\" ]; then "
        + InitialData.Take + "\"$@\" --initialize-insecure --default-time-zone=SYSTEM "
        + "--innodb-flush-method=nosync --user=$(id -u) || exit; "
        + InitialData.Leave + "set -- \"$@\" --init-file=\"$users\" $first; fi; exec \"$@\" --user=$(id -u)";

    private const string Installer = "mariadb-install-db";

    private static readonly string[] _commonOptions =
    [
        "--no-defaults", "--skip-name-resolve", "--max-connections=500",

        // Debian and the official image set this in their option files. Both use its default collation.
        "--character-set-server=utf8mb4",

        // Losing data in a power failure is acceptable. Each commit reaches the operating system, so it survives a kill.
        "--innodb-flush-log-at-trx-commit=2", "--innodb-doublewrite=0", "--sync-binlog=0",

        // For the failure bundle.
        "--slow-query-log=1", "--long-query-time=0.2", "--log-output=TABLE",

        // For the reset: no writes in flight while the server is suspended for a copy.
        "--loose-innodb-use-native-aio=0",
    ];

    private static readonly string[] _mariaDbOptions =
    [
        "--innodb-log-file-size=16M", "--loose-debug-no-sync",

        // For the reset: which tables were written, and who holds locks.
        "--userstat=1", "--plugin-load-add=metadata_lock_info",
    ];

    /// <summary>For the reset: the tables of failed writes. With all its parts, the performance schema takes 140 MB.</summary>
    private static readonly string[] _mariaDbCounterOptions =
    [
        "--loose-performance-schema", "--loose-performance-schema-instrument=%=OFF",
        "--loose-performance-schema-instrument=wait/io/table/%=COUNTED", "--loose-performance-schema-max-statement-stack=1",
        .. new[]
        {
            "accounts-size", "hosts-size", "users-size", "digests-size", "max-statement-classes", "max-memory-classes",
            "events-waits-history-long-size", "events-stages-history-long-size", "events-transactions-history-long-size",
            "events-statements-history-long-size", "events-statements-history-size",
        }.Select(part => $"--loose-performance-schema-{part}=0"),
    ];

    private static readonly string[] _mySqlOptions =
    [
        // The X Protocol would listen on a fixed port and socket.
        "--loose-mysqlx=0", "--innodb-redo-log-capacity=32M",
    ];

    /// <summary>Returns the arguments of the shell, up to the options that the spec gives.</summary>
    public static IReadOnlyList<string> Create(
        Product product, string executable, ServerOptions options, InstanceDirectories directories, string usersPath)
    {
        // Both scripts add this option to the first start only.
        var first = options.NamedTimeZone is null ? "first=; " : "first=--default-time-zone=SYSTEM; ";
        if (product.IsMySql)
        {
            // The directory for files that the official image has compiled in belongs to the image's own user.
            return
            [
                "-c", first + MySqlScript, directories.Data, usersPath,
                executable, .. _commonOptions, .. _mySqlOptions, $"--secure-file-priv={directories.Temporary}",
            ];
        }

        var installer = FindInstaller(options) ?? Installer;
        return
        [
            "-c", first + MariaDbScript, directories.Data, usersPath, installer,
            string.Join(' ', options.Arguments.Where(IsFixedAtInstallation)),
            executable, .. _commonOptions, .. _mariaDbOptions,
            .. options.Arguments.Any(PerformanceSchemaOption().IsMatch) ? [] : _mariaDbCounterOptions,
        ];
    }

    /// <summary>Returns the collation that the images of MariaDB 11.3 and 11.4 set. It became the server's default in 11.5.</summary>
    /// <param name="version">The output of <c>--version</c>.</param>
    public static string[] GetCollationOptions(string version) =>
        VersionWithOldCollation().IsMatch(version) ? ["--character-set-collations=utf8mb4=utf8mb4_uca1400_ai_ci"] : [];

    /// <summary>Returns MariaDB's installer on this machine; null if it is missing, or the server is in an image.</summary>
    public static string? FindInstaller(ServerOptions options) =>
        options.Image is null ? ProgramSearch.FindBeside(options.Executable, Installer) : null;

    /// <summary>Returns the script and the options with which a data directory is initialized, except for paths and addresses.</summary>
    public static IEnumerable<string> DescribeInitialization(Product product, IReadOnlyList<string> arguments) => product.IsMySql
        ? [MySqlScript, .. _commonOptions, .. _mySqlOptions, .. arguments]
        : [MariaDbScript, .. arguments.Where(IsFixedAtInstallation)];

    /// <summary>Returns the parameters that the script gets from the shell's arguments, without <c>$0</c>.</summary>
    public static IEnumerable<string> GetParameters(IReadOnlyList<string> arguments) => arguments.Skip(3);

    /// <summary>Returns the product that a command line starts.</summary>
    public static Product GetProduct(IReadOnlyList<string> arguments) =>
        arguments.Any(argument => argument.EndsWith(MySqlScript, StringComparison.Ordinal)) ? Product.MySql : Product.MariaDb;

    private static bool IsFixedAtInstallation(string option) => InstallationOption().IsMatch(option);

    [GeneratedRegex(@"^--(innodb.page.size|lower.case.table.names)=\w+$", RegexOptions.ExplicitCapture)]
    private static partial Regex InstallationOption();

    [GeneratedRegex("performance.schema", RegexOptions.IgnoreCase)]
    private static partial Regex PerformanceSchemaOption();

    [GeneratedRegex(@" Ver 11\.[34]\.\S*-MariaDB")]
    private static partial Regex VersionWithOldCollation();
}
