using System.Runtime.InteropServices;

namespace Armadillo.Testing.Containers.Tests;

/// <summary>An image that has the emulator in place of arangod, with the directories and variables of the official one, and an entry point that fails as the official one does without a password.</summary>
internal static class ArangodImage
{
    public const string Name = "armadillo-tests/arangodb:3.12";

    private static readonly Lock _lock = new();
    private static Task? _build;

    /// <summary>The native emulator, which needs little more than a C library.</summary>
    public static string Program { get; } =
        Path.Combine(AppContext.BaseDirectory, "arangod-emulator", $"linux-{RuntimeInformation.OSArchitecture.ToString().ToLowerInvariant()}", "arangod-emulator");

    /// <summary>Builds it with the starter of the first test that asks.</summary>
    public static Task BuildAsync(ITopologyStarter starter)
    {
        lock (_lock)
        {
            return _build ??= BuildOnceAsync(starter);
        }
    }

    /// <summary>Builds a derived image with a script that the entry point would run.</summary>
    /// <returns>The name of that image.</returns>
    public static async Task<string> BuildWithInitScriptAsync(ITopologyStarter starter, string context)
    {
        const string Derived = "armadillo-tests/arangodb-seeded:3.12";
        await BuildAsync(starter);
        Directory.CreateDirectory(context);
        await File.WriteAllTextAsync(Path.Combine(context, "seed.js"), "db._create('orders');");
        await File.WriteAllTextAsync(Path.Combine(context, "Dockerfile"), $"""
            FROM {Name}
            COPY seed.js /docker-entrypoint-initdb.d/seed.js
            """);
        await BuildAsync(starter, Derived, context);
        return Derived;
    }

    /// <summary>An image is built when an instance starts.</summary>
    private static async Task BuildAsync(ITopologyStarter starter, string name, string context)
    {
        var version = new ServerSpec("/usr/sbin/arangod", "--version") { Container = new(name) { Build = new(context) } }.ToInstanceSpec();
        await using var built = await starter.StartAsync(
            new TopologySpec { Name = "build", Instances = [version with { RunsToCompletion = true }] });
    }

    private static async Task BuildOnceAsync(ITopologyStarter starter)
    {
        var context = Directory.CreateTempSubdirectory("image-").FullName;
        try
        {
            File.Copy(Program, Path.Combine(context, "arangod"));
            var script = Directory.CreateDirectory(Path.Combine(context, "js", "server")).FullName;
            File.Copy(Path.Combine(Path.GetDirectoryName(Program)!, "js", "server", "initialize.js"), Path.Combine(script, "initialize.js"));
            await File.WriteAllTextAsync(Path.Combine(context, "entrypoint.sh"), "#!/bin/sh\necho 'error: database is uninitialized and password option is not specified' >&2\nexit 1\n");
            await File.WriteAllTextAsync(Path.Combine(context, "Dockerfile"), $"""
                FROM armadillo-tests/redis:7
                ENV ARANGO_VERSION=3.12.5 GLIBCXX_FORCE_NEW=1
                COPY arangod /usr/sbin/arangod
                COPY js /usr/share/arangodb3/js
                COPY entrypoint.sh /entrypoint.sh
                VOLUME ["/var/lib/arangodb3", "/var/lib/arangodb3-apps"]
                ENTRYPOINT ["/entrypoint.sh"]
                EXPOSE 8529
                CMD ["arangod"]
                """);
            await BuildAsync(starter, Name, context);
        }
        finally
        {
            Directory.Delete(context, recursive: true);
        }
    }
}
