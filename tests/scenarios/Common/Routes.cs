using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Scenarios;

/// <summary>A server on which a test can leave items behind.</summary>
public abstract class RouteServer(string name) : ServerFixture("sleep", "1000")
{
    /// <summary>A kit finds its servers by the source of their topology, which a plain server leaves unset.</summary>
    protected override ServerSpec Configure(ServerSpec spec) =>
        spec with { Name = name, Adjust = topology => topology with { Source = spec } };

    protected override void ConfigureServices(IServiceCollection services)
    {
        ScenarioRoot.Use(services, "Routes");
        services.AddKit<ServerSpec, LeftFiles>(static (topology, _) => new LeftFiles(topology.Workspace.Directory))
            .WithLeftoverCheck($"file of {name}", static (files, _) => files.ListAsync(), static (_, file, _) => DeleteAsync(file));
    }

    private static Task DeleteAsync(string file)
    {
        File.Delete(file);
        return Task.CompletedTask;
    }

    private sealed class LeftFiles(string directory)
    {
        public Task<IReadOnlyCollection<string>> ListAsync() =>
            Task.FromResult<IReadOnlyCollection<string>>(Directory.GetFiles(directory, "left-*"));
    }
}

public class WithBaseline() : RouteServer("with-baseline")
{
    protected override ServerSpec Configure(ServerSpec spec) => base.Configure(spec) with { ResetDataDirectory = true };
}

public class WithoutBaseline() : RouteServer("without-baseline");

/// <summary>What a test gets, checked on a server with a baseline and on one without. Each subclass reaches them in another way.</summary>
public abstract class Route
{
    protected abstract Topology[] GetTopologies();

    [Test]
    public async Task A_writes_and_kills()
    {
        await BeginAsync();
        foreach (var topology in GetTopologies())
        {
            var data = GetDataFile(topology);
            await File.WriteAllTextAsync(data, "");
            Check.True(topology.AddToFailureBundle("data", data), "the test has exclusive access");
            await topology.Instances[0].KillAsync();
        }
    }

    [Test]
    public async Task B_finds_them_running_and_reset()
    {
        await BeginAsync();
        foreach (var topology in GetTopologies())
        {
            Check.Equal(InstanceState.Running, topology.Instances[0].State);
            Check.Equal(topology.Name == "without-baseline", File.Exists(GetDataFile(topology)));
        }
    }

    [Test]
    public async Task C_leaves_something()
    {
        await BeginAsync();
        foreach (var topology in GetTopologies())
        {
            await File.WriteAllTextAsync(Path.Combine(topology.Workspace.Directory, "left-over"), "");
        }
    }

    [Test]
    public async Task D_misses_a_crash()
    {
        await BeginAsync();
        var topologies = GetTopologies();
        Array.ForEach(topologies, topology => Outside.Kill(topology.Instances[0]));
        while (Array.Exists(topologies, topology => topology.CrashReports.FirstUnaccepted is null))
        {
            await Task.Yield();
        }
    }

    protected virtual Task BeginAsync() => Task.CompletedTask;

    private static string GetDataFile(Topology topology) => Path.Combine(topology.Instances[0].Directories.Data, "data");
}

/// <summary>Both servers, with the topologies that a set-up has read from them. Reading those later tells the fixtures nothing.</summary>
public sealed class RouteServers
{
    public WithBaseline First { get; } = new();

    public WithoutBaseline Second { get; } = new();

    public Topology[] Stored { get; private set; } = [];

    public Topology[] Read() => [First.Topology, Second.Topology];

    public RouteServers Start()
    {
        Task.WhenAll(First.StartAsync(), Second.StartAsync()).GetAwaiter().GetResult();
        Stored = Read();
        return this;
    }
}

public sealed class FirstParameter : WithBaseline;

public sealed class SecondParameter : WithoutBaseline;

#if TOPOLOGY_TESTS
[TopologyTests]
#elif TUNIT
[InheritsTests]
#endif
public sealed partial class RouteByParameter(FirstParameter first, SecondParameter second) : Route
{
    protected override Topology[] GetTopologies() => [first.Topology, second.Topology];
}

#if TOPOLOGY_TESTS
[TopologyTests]
#elif TUNIT
[InheritsTests]
#endif
public sealed partial class RouteByRequestedReset : Route
{
    protected override Topology[] GetTopologies() => Elsewhere.Servers.Read();

    protected override async Task BeginAsync()
    {
        await Task.WhenAll(Elsewhere.Servers.First.StartAsync(), Elsewhere.Servers.Second.StartAsync());
        await Elsewhere.Servers.First.ResetAsync();
        await Elsewhere.Servers.Second.ResetAsync();
    }

    private static class Elsewhere
    {
        public static RouteServers Servers { get; } = new();
    }
}
