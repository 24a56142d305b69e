using System.Diagnostics;
using Armadillo.Testing;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Windows.Server;
using Microsoft.Extensions.DependencyInjection;

[assembly: ArmadilloTestFramework]

namespace Armadillo.Testing.Windows.Scenarios;

/// <summary>Starts topologies for one test.</summary>
public abstract class Scenario : IAsyncDisposable
{
    internal static string Dotnet => Environment.ProcessPath!;

    internal static string ServerAssembly => typeof(WindowsServer).Assembly.Location;

    protected ServiceProvider Services { get; } = new ServiceCollection().AddArmadillo().AddArangoDb().BuildServiceProvider();

    public async ValueTask DisposeAsync()
    {
        await Services.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    internal static ServerSpec WebServer(params string[] arguments) => new(Dotnet, [ServerAssembly, .. arguments])
    {
        Name = "web",
        Environment = new Dictionary<string, string> { ["ASPNETCORE_URLS"] = "http://127.0.0.1:{port}" },
        Readiness = Condition.LogLine("Application started"),
    };

    /// <summary>Describes a server that has no port and is ready with its first line.</summary>
    protected static ServerSpec Command(params string[] arguments) =>
        new(Dotnet, [ServerAssembly, .. arguments]) { Readiness = Condition.LogLine("^(waiting|administrator)") };

    /// <summary>Opens a process, so that its exit can be seen without its PID.</summary>
    protected static Process Open(string pid)
    {
        var process = Process.GetProcessById(int.Parse(pid, provider: null));
        _ = process.SafeHandle;
        return process;
    }

    protected static async Task AssertCleanStopAsync(Topology topology)
    {
        var stop = await topology.StopAsync();
        Assert.True(stop.IsClean, string.Join('\n', [.. stop.Instances, .. stop.Problems]));
        Assert.False(Directory.Exists(topology.Workspace.Directory));
    }

    protected Task<Topology> StartAsync(ITopologySpec spec) => Services.GetRequiredService<ITopologyStarter>().StartAsync(spec);
}
