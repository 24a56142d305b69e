using Armadillo.Testing.Adapters;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.TestBeds;

public sealed class SharedTestBedsTests : IAsyncLifetime
{
    private readonly string _root = Directory.CreateTempSubdirectory("armadillo-sharing-").FullName;
    private readonly AssemblyRun _run = new(static _ => { });

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _run.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public async Task Fixtures_share_only_when_they_register_the_same()
    {
        using var entered = _run.Enter();
        await using var north = new North(_root);
        await using var alsoNorth = new Named(_root, "north");
        await using var south = new Named(_root, "south");

        await Task.WhenAll(north.StartAsync(), alsoNorth.StartAsync(), south.StartAsync());

        Assert.Same(north.Topology, alsoNorth.Topology);
        Assert.Equal("south", south.Services.GetRequiredService<Tenant>().Name);
    }

    [Fact]
    public async Task A_factory_depends_on_the_fixture_that_it_has_captured()
    {
        using var entered = _run.Enter();
        await using var north = new Named(_root, "north") { UsesFactory = true };
        await using var alsoNorth = new Named(_root, "north") { UsesFactory = true };
        await using var south = new Named(_root, "south") { UsesFactory = true };

        await Task.WhenAll(north.StartAsync(), alsoNorth.StartAsync(), south.StartAsync());

        Assert.Same(north.Topology, alsoNorth.Topology);
        Assert.Equal("south", south.Services.GetRequiredService<Tenant>().Name);
    }

    [Fact]
    public async Task A_fixture_finds_the_object_that_it_holds_in_its_services()
    {
        using var entered = _run.Enter();
        await using var one = new Holding(_root);
        await using var other = new Holding(_root);

        await Task.WhenAll(one.StartAsync(), other.StartAsync());

        Assert.Same(one.Messages, one.Services.GetRequiredService<List<string>>());
        Assert.Same(other.Messages, other.Services.GetRequiredService<List<string>>());
    }

    private sealed record Tenant(string Name);

    private abstract class Sleeper(string root) : ServerFixture("sleep", "1000")
    {
        protected override void ConfigureServices(IServiceCollection services) => services
            .Configure<ArmadilloOptions>(options => options.RootDirectory = root)
            .Configure<TestOptions>(options => options.Sharing = TopologySharing.EqualSpecs)
            .AddLogging();
    }

    private abstract class TenantFixture(string root) : Sleeper(root)
    {
        public bool UsesFactory { get; init; }

        protected abstract string Name { get; }

        protected override void ConfigureServices(IServiceCollection services) =>
            base.ConfigureServices(UsesFactory ? services.AddSingleton(_ => new Tenant(Name)) : services.AddSingleton(new Tenant(Name)));
    }

    private sealed class North(string root) : TenantFixture(root)
    {
        protected override string Name => "north";
    }

    private sealed class Named(string root, string name) : TenantFixture(root)
    {
        protected override string Name => name;
    }

    private sealed class Holding(string root) : Sleeper(root)
    {
        public List<string> Messages { get; } = [];

        protected override void ConfigureServices(IServiceCollection services) => base.ConfigureServices(services.AddSingleton(Messages));
    }
}
