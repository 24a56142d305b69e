// Checks that two versions of js-libp2p can talk to each other.
//   dotnet run --project samples/EchoInterop                    as processes: needs redis-server, node and npm
//   dotnet run --project samples/EchoInterop -- --containers    from the images redis:7 and node:20: needs Docker or Podman on Linux
using System.Diagnostics;
using Armadillo.Testing;
using Armadillo.Testing.Events;
using EchoInterop;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry;
using OpenTelemetry.Metrics;

var scripts = FindScripts();
if (!Directory.Exists(Path.Combine(scripts, "node_modules")))
{
    Console.WriteLine("Installing the packages of the scripts");
    using var npm = Process.Start(new ProcessStartInfo("npm", ["ci", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel", "error"]) { WorkingDirectory = scripts })!;
    await npm.WaitForExitAsync();
}

// Times of starts and stops, health checks, memory and processors, for any exporter.
using var metrics = Sdk.CreateMeterProviderBuilder().AddMeter("Armadillo.Testing").AddConsoleExporter().Build();
await using var services = new ServiceCollection().AddArmadillo(options => options.Lifecycle.MeasurementInterval = TimeSpan.FromMilliseconds(500)).BuildServiceProvider();
try
{
    var spec = EchoSystem.Create(scripts, inContainers: args.Contains("--containers"));
    await using var topology = await services.GetRequiredService<ITopologyStarter>().StartAsync(spec, PrintTimeline);
    foreach (var line in topology["harness"].Log.Tail(100))
    {
        Console.WriteLine(line.Text);
    }

    return (await topology.StopAsync()).IsClean ? 0 : 1;
}
catch (Exception e) when (e is TopologyStartException or SpecException)
{
    Console.Error.WriteLine(e.Message);
    return 1;
}

static void PrintTimeline(Topology topology) => topology.Events.Subscribe(e =>
{
    if (e is not ConditionObserved)
    {
        Console.WriteLine($"{e.Elapsed.TotalSeconds,7:0.000} s  {e.Instance,-8} {e}");
    }
});

static string FindScripts()
{
    for (var directory = new DirectoryInfo(AppContext.BaseDirectory); directory is not null; directory = directory.Parent)
    {
        if (Path.Combine(directory.FullName, "samples", "EchoInterop", "js") is var path && Directory.Exists(path))
        {
            return path;
        }
    }

    throw new DirectoryNotFoundException("The scripts of this sample are in the repository, in samples/EchoInterop/js.");
}
