using System.ComponentModel;
using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Postgres.Programs;

/// <summary>An installed PostgreSQL.</summary>
/// <param name="ProgramDirectory">Where its programs are.</param>
/// <param name="Version">Its major version.</param>
internal sealed partial record PostgresInstallation(string ProgramDirectory, int Version = 0)
{
    public const int MinVersion = 15;

    /// <summary>The newest major version that is tested.</summary>
    public const int NewestVersion = 18;

    /// <summary>Where distributions install it, in addition to PATH; the asterisk stands for the version.</summary>
    private static readonly string[] _searchPatterns =
    [
        "/usr/lib/postgresql/*/bin",
        "/usr/pgsql-*/bin",
        "/usr/local/pgsql/bin",
        "/opt/homebrew/opt/postgresql@*/bin",
        "/usr/local/opt/postgresql@*/bin",
        "/Applications/Postgres.app/Contents/Versions/*/bin",
        (Environment.GetEnvironmentVariable("ProgramW6432") ?? @"C:\Program Files") + @"\PostgreSQL\*\bin",
    ];

    public static ServerProduct Product { get; } = new("PostgreSQL", "Postgres", $"postgres:{NewestVersion}")
    {
        AptPackage = "postgresql",
        DnfPackage = "postgresql-server postgresql-contrib",
        HomebrewFormula = "postgresql@18",
        PathSetting = nameof(ProgramDirectory),
        SeriesLength = 1,
    };

    private static string NotInstalledText => "PostgreSQL is not installed: 'postgres' and 'initdb' are neither on PATH nor "
        + (OperatingSystem.IsWindows() ? @"in Program Files\PostgreSQL." : "where distributions put them.");

    public string ServerPath => GetPath("postgres");

    /// <summary>Identifies the server's build and its extensions without starting it.</summary>
    public string Fingerprint => string.Join(' ', new[] { ServerPath }.Concat(ExtensionDirectories.Where(Directory.Exists).SelectMany(directory => Directory.EnumerateFiles(directory).Order(StringComparer.Ordinal)))
        .Select(path => string.Create(CultureInfo.InvariantCulture, $"{path} {new FileInfo(path).Length} {File.GetLastWriteTimeUtc(path).Ticks}")));

    /// <summary>Where distributions put extensions: their scripts and their libraries.</summary>
    private IEnumerable<string> ExtensionDirectories => new[] { "../share/extension", "../share/postgresql/extension", $"/usr/share/postgresql/{Version}/extension", "../lib", "../lib/postgresql" }
        .Select(path => Path.GetFullPath(path, ProgramDirectory));

    public string GetPath(string program) => Path.Combine(ProgramDirectory, OperatingSystem.IsWindows() ? program + ".exe" : program);

    /// <summary>Returns the directory with the control files of its extensions; null when that is unknown.</summary>
    public string? FindControlFileDirectory()
    {
        // Some distributions have pg_config only in a package for developers. Every installation has PL/pgSQL.
        string[] candidates = AskForSharedDirectory() is { } shared
            ? [shared]
            : ["../share", "../share/postgresql", $"../../../../share/postgresql/{Version}"];
        return candidates.Select(path => Path.GetFullPath(Path.Combine(path, "extension"), Path.GetFullPath(ProgramDirectory)))
            .FirstOrDefault(directory => File.Exists(Path.Combine(directory, "plpgsql.control")));
    }

    /// <summary>Asks a server for a fast shutdown, without waiting for it.</summary>
    /// <exception cref="InvalidOperationException">pg_ctl has failed.</exception>
    public async Task RequestStopAsync(IInstanceInfo server, CancellationToken cancellationToken)
    {
        string[] arguments = ["stop", "--no-wait", "--mode=fast", "-D", ((Instance)server).Directories.Data];
        var (exitCode, output) = await CommandRunner.RunAsync(GetPath("pg_ctl"), arguments, cancellationToken).ConfigureAwait(false);
        if (exitCode != 0)
        {
            throw new InvalidOperationException(output);
        }
    }

    /// <summary>Finds the installation that the spec requires.</summary>
    /// <exception cref="SpecException">It is not installed; the message lists what is installed, or how to install it.</exception>
    public static PostgresInstallation Find(int? version, string? programDirectory)
    {
        if (programDirectory is not null)
        {
            var installation = new PostgresInstallation(Path.GetFullPath(programDirectory));
            installation = installation.IsComplete ? installation.ReadVersion() : throw CreateException($"The directory '{installation.ProgramDirectory}' has no programs 'postgres' and 'initdb'.");
            if (installation.Version < MinVersion)
            {
                throw CreateException(string.Create(CultureInfo.InvariantCulture, $"'{installation.ProgramDirectory}' has PostgreSQL {installation.Version}; {MinVersion} or later is needed."));
            }

            return version is null || installation.Version == version ? installation
                : throw new SpecException("Postgres", [string.Create(CultureInfo.InvariantCulture, $"{nameof(PostgresSpec.Version)} is {version}, but {nameof(PostgresSpec.ProgramDirectory)} '{installation.ProgramDirectory}' has version {installation.Version}.")]);
        }

        var installations = FindAll();
        return installations.FirstOrDefault(installation => version is null ? installation.Version >= MinVersion : installation.Version == version) ?? throw CreateException(installations.Count == 0
            ? NotInstalledText
            : string.Create(CultureInfo.InvariantCulture, $"PostgreSQL {(version is null ? $"{MinVersion} or later" : version)} is not installed. There is: {string.Join(", ", installations.Select(installation => $"{installation.Version} in {installation.ProgramDirectory}"))}."));

        static SpecException CreateException(string problem) => new("Postgres", [$"{problem} {Product.Advice}"]);
    }

    /// <summary>Finds the client programs for a server that others run. They may be installed without a server.</summary>
    /// <exception cref="SpecException">They are not installed.</exception>
    public static PostgresInstallation FindClients(string? programDirectory) => programDirectory is not null
        ? new(Path.GetFullPath(programDirectory))
        : FindAll().FirstOrDefault() ?? new(Path.GetDirectoryName(InstalledProgram.Find("psql", "postgresql-client"))!);

    /// <summary>Returns the directory of the server's executable, which is a path or a name on PATH.</summary>
    public static string GetDirectoryOf(string executable) => Path.GetDirectoryName(
        Path.GetFileName(executable) == executable ? InstalledProgram.Find(executable, "postgresql") : Path.GetFullPath(executable))!;

    /// <summary>Returns all complete installations, newest first; one on PATH comes before others of its version.</summary>
    public static List<PostgresInstallation> FindAll() =>
    [
        .. (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Concat(_searchPatterns.SelectMany(Expand))
            .Select(directory => new PostgresInstallation(directory))
            .Where(installation => installation.IsComplete)
            .Select(installation => installation.FollowLink())
            .Distinct()
            .Select(installation => installation.ReadVersion())
            .OrderByDescending(installation => installation.Version),
    ];

    private static IEnumerable<string> Expand(string pattern)
    {
        var star = pattern.IndexOf('*', StringComparison.Ordinal);
        if (star < 0)
        {
            return [pattern];
        }

        var start = pattern.LastIndexOfAny(['/', '\\'], star);
        var end = pattern.IndexOfAny(['/', '\\'], star);
        var parent = pattern[..start];
        return System.IO.Directory.Exists(parent)
            ? System.IO.Directory.GetDirectories(parent, pattern[(start + 1)..end]).Select(found => found + pattern[end..])
            : [];
    }

    private string? AskForSharedDirectory()
    {
        try
        {
            return CommandRunner.Run(GetPath("pg_config"), ["--sharedir"]) is (0, var directory) ? directory : null;
        }
        catch (Exception e) when (e is Win32Exception or IOException)
        {
            return null;
        }
    }

    /// <summary>Follows a symbolic link to the directory that also has the other programs.</summary>
    private PostgresInstallation FollowLink() => File.ResolveLinkTarget(ServerPath, returnFinalTarget: true) is { } target && new PostgresInstallation(Path.GetDirectoryName(target.FullName)!) is { IsComplete: true } real
        ? real
        : this;

    private bool IsComplete => InstalledProgram.Exists(ServerPath) && File.Exists(GetPath("initdb"));

    /// <summary>Reads the version from the path, which usually contains it; otherwise from the program.</summary>
    private PostgresInstallation ReadVersion()
    {
        if (VersionInPath().Match(ProgramDirectory) is { Success: true } match && int.Parse(match.Groups["version"].Value, CultureInfo.InvariantCulture) is >= MinVersion and var version)
        {
            return this with { Version = version };
        }

        var (_, output) = CommandRunner.Run(ServerPath, ["--version"]);
        return this with { Version = VersionInOutput().Match(output) is { Success: true } versionMatch ? int.Parse(versionMatch.Value, CultureInfo.InvariantCulture) : 0 };
    }

    [GeneratedRegex(@"(postgresql|pgsql)[-@/\\](?<version>\d{1,3})\b", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex VersionInPath();

    /// <summary>Matches the first number, as in <c>postgres (PostgreSQL) 18beta1</c>.</summary>
    [GeneratedRegex(@"(?<=\s)\d{1,3}")]
    private static partial Regex VersionInOutput();
}
