using System.Runtime.InteropServices;

namespace Armadillo.TestSupport;

/// <summary>Finds the servers and tools that tests need.</summary>
public static class Prerequisites
{
    public const string WineLoader = "/usr/lib/wine/wine64";

    /// <summary>MySQL is not on PATH, where it would hide MariaDB.</summary>
    public static string MySqlServer => $"{Environment.GetEnvironmentVariable("MYSQL_SERVER_DIRECTORY")}/mysqld";

    public static string OldestMySqlServer => $"{Environment.GetEnvironmentVariable("OLDEST_MYSQL_DIRECTORY")}/mysqld";

    public static string OldestMongoDbServer => $"{Environment.GetEnvironmentVariable("OLDEST_MONGODB_DIRECTORY")}/mongod";

    public static string NewestPostgresServer => $"{Environment.GetEnvironmentVariable("NEWEST_POSTGRES_DIRECTORY")}/postgres";

    public static string? Chromium => Find("chromium") ?? Find("chromium-browser") ?? Find("google-chrome");

    private static string Platform => $"linux-{RuntimeInformation.OSArchitecture.ToString().ToLowerInvariant()}";

    /// <summary>Finds an executable on PATH, and in the directories where Linux distributions install servers.</summary>
    public static string? Find(string executable)
    {
        var path = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries);
        var versions = Directory.Exists("/usr/lib/postgresql") ? Directory.GetDirectories("/usr/lib/postgresql") : [];
        string[] directories = [.. path, "/usr/sbin", "/usr/local/sbin", .. versions.OrderDescending().Select(version => $"{version}/bin")];
        return directories.Select(directory => Path.Combine(directory, executable)).FirstOrDefault(File.Exists);
    }

    /// <exception cref="FileNotFoundException">It is not installed.</exception>
    public static string GetPath(string executable) =>
        Find(executable) ?? throw new FileNotFoundException($"{executable} is not installed.");

    /// <summary>Returns why a test that needs these is skipped; <see langword="null"/> when all are there.</summary>
    public static string? DescribeMissing(IEnumerable<string> names)
    {
        var missing = names.Distinct().Select(DescribeIfMissing).OfType<string>().ToList();
        return missing.Count == 0 ? null : $"needs {string.Join(", ", missing)}; ./test.sh --all installs what the tests need";
    }

    private static string? DescribeIfMissing(string name)
    {
        var (isThere, description) = name switch
        {
            "root" => (Environment.IsPrivilegedProcess, "root"),
            "mysql" => (File.Exists(MySqlServer) || HasImage("mariadbd"), "MYSQL_SERVER_DIRECTORY, the directory of mysqld"),
            "oldest-mysql" => (File.Exists(OldestMySqlServer), "OLDEST_MYSQL_DIRECTORY, the directory of mysqld"),
            "oldest-mongodb" => (File.Exists(OldestMongoDbServer), "OLDEST_MONGODB_DIRECTORY, the directory of mongod"),
            "newest-postgres" => (File.Exists(NewestPostgresServer), "NEWEST_POSTGRES_DIRECTORY, the directory of postgres"),
            "chromium" => (Chromium is not null, name),
            "wine" => (RuntimeInformation.OSArchitecture == Architecture.X64 && File.Exists(WineLoader), "Wine on x86-64"),
            "container-engine" => CheckContainerEngine(),
            "native-emulator" => (HasNativeEmulator(), "the native emulator"),
            _ => (Find(name) is not null || HasImage(name), name),
        };
        return isThere ? null : description;
    }

    /// <summary>Only that of scripts/container-engine.sh has the images. If it could not start, the variable has the reason.</summary>
    private static (bool IsThere, string Description) CheckContainerEngine()
    {
        var state = Environment.GetEnvironmentVariable("CONTAINER_TESTS");
        var reason = string.IsNullOrEmpty(state) ? "as root, run eval \"$(scripts/container-engine.sh start)\"" : state;
        return (state == "ready", $"the private container engine ({reason})");
    }

    /// <summary>The workflow runs the conformance suites of the kits on official images, without the installed servers.</summary>
    private static bool HasImage(string executable)
    {
        var kit = executable switch
        {
            "postgres" => "POSTGRES",
            "mariadbd" => "MARIADB",
            "mongod" => "MONGODB",
            "redis-server" => "REDIS",
            "rabbitmq-server" => "RABBITMQ",
            _ => null,
        };
        return kit is not null && !string.IsNullOrEmpty(Environment.GetEnvironmentVariable($"ARMADILLO_{kit}__IMAGE"));
    }

    private static bool HasNativeEmulator() =>
        File.Exists(Path.Combine(AppContext.BaseDirectory, "arangod-emulator", Platform, "arangod-emulator"));
}
