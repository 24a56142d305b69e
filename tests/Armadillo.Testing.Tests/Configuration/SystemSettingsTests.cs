using Armadillo.Testing.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Configuration;

public sealed class SystemSettingsTests : IDisposable
{
    private readonly TestConfiguration _configuration = new TestConfiguration()
        .WithFile("""{ "Store": { "Name": "other", "Settings": { "a": "file", "b": "file" }, "Limits": { "Low": 5, "High": 6 } } }""")
        .WithVariable("ARMADILLO_STORE__IMAGE", "store:2");

    public void Dispose() => _configuration.Dispose();

    [Fact]
    public void Settings_reach_the_servers_of_a_system_but_do_not_rename_them()
    {
        var original = new StoreSpec();

        var store = Configure(original);

        Assert.Equal(("store", "store:2", "file"), (store.Name, store.Image, store.Settings["a"]));
        Assert.Equal(new Limits { Low = 5, High = 6 }, store.Limits);
        Assert.Equal((null, 0, new Limits()), (original.Image, original.Settings.Count, original.Limits));
    }

    [Fact]
    public void Code_wins_value_by_value()
    {
        var settings = new Dictionary<string, string> { ["a"] = "code" };

        var store = Configure(new StoreSpec { Name = "db", Image = "store:3", Settings = settings, Limits = new Limits { Low = 1 } });

        Assert.Equal(("db", "store:3", new Limits { Low = 1, High = 6 }), (store.Name, store.Image, store.Limits));
        Assert.Equal(new Dictionary<string, string> { ["a"] = "code", ["b"] = "file" }, store.Settings);
    }

    private StoreSpec Configure(StoreSpec store)
    {
        var system = new SystemSpec(new ServerSpec("sh"), new SystemSpec(store));
        using var services = _configuration.Build(collection => SystemSettings.AddSections(collection, system));
        return (StoreSpec)((SystemSpec)SystemSettings.Apply(services, system).Servers[1]).Servers[0];
    }

    public sealed record Limits
    {
        public int Low { get; init; }

        public int High { get; init; }
    }

    public sealed record StoreSpec : ITopologySpec
    {
        public string Name { get; init; } = "store";

        public string? Image { get; init; }

        public IReadOnlyDictionary<string, string> Settings { get; init; } = new Dictionary<string, string>();

        public Limits Limits { get; init; } = new();

        public TopologySpec ToTopologySpec() => new() { Name = Name, Instances = [] };

        static void ITopologySpec.AddConfigurationSections(IServiceCollection services) => services.AddArmadilloSection<StoreSpec>("Store");
    }
}
