using Armadillo.Testing;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Postgres;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Benchmarks;

/// <summary>A service container with its own root directory.</summary>
internal sealed class BenchmarkServices : IAsyncDisposable
{
    private readonly ServiceProvider _provider;

    public BenchmarkServices()
    {
        Root = Directory.CreateTempSubdirectory("benchmark-").FullName;

        // PostgreSQL runs as another user when this is run as root.
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(Root, File.GetUnixFileMode(Root) | UnixFileMode.OtherExecute);
        }
        _provider = new ServiceCollection().AddArmadillo(options => options.RootDirectory = Root).AddArangoDb().AddPostgres().BuildServiceProvider();
    }

    public static string Misbehaver => Path.Combine(AppContext.BaseDirectory, "misbehaver");

    public string Root { get; }

    public ITopologyStarter Starter => _provider.GetRequiredService<ITopologyStarter>();

    public IArangoStarter Arango => _provider.GetRequiredService<IArangoStarter>();

    /// <summary>An instance that is ready when it has written a line, and ends at SIGTERM.</summary>
    public static InstanceSpec Sleeper(string name) => new()
    {
        Name = name,
        Role = "sleeper",
        Program = "/bin/sh",
        Arguments = _ => ["-c", "echo up; exec sleep 1000"],
        Readiness = Condition.LogLine("^up$"),
        Stop = new StopSpec { IsSignalExitClean = true },
    };

    public static TopologySpec Sleepers(int count) => new() { Name = "sleepers", Instances = [.. Enumerable.Range(1, count).Select(n => Sleeper($"sleeper-{n}"))] };

    public async ValueTask DisposeAsync()
    {
        await _provider.DisposeAsync();
        Directory.Delete(Root, recursive: true);
    }
}
