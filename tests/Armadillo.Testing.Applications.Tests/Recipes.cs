using Armadillo.Testing.Postgres;
using Armadillo.Testing.RabbitMq;

namespace Armadillo.Testing.Applications.Tests;

public abstract class ShopProcess(params ITopologySpec[] servers) : SystemFixture([.. servers, CreateApplication(servers)])
{
    private static ApplicationSpec<Program> CreateApplication(ITopologySpec[] servers)
    {
        var application = new ApplicationSpec<Program>("web");
        foreach (var name in servers.Select(server => server.ToTopologySpec().Name))
        {
            application.Environment[$"ConnectionStrings__{name}"] = $"{{{name}:connectionString}}";
        }

        return application;
    }
}

#region docs/servers/recipes.md
public sealed class EfCoreHost() : WebFixture<Program>(new PostgresSpec { Name = "efcore" });
#endregion

public sealed class EfCoreProcess() : ShopProcess(new PostgresSpec { Name = "efcore" });

#region docs/servers/recipes.md
public sealed class MassTransitHost() : WebFixture<Program>(new PostgresSpec { Name = "masstransit" }, new RabbitMqSpec { Name = "bus" });
#endregion

public sealed class MassTransitProcess() : ShopProcess(new PostgresSpec { Name = "masstransit" }, new RabbitMqSpec { Name = "bus" });

#region docs/servers/recipes.md
public sealed class WolverineHost() : WebFixture<Program>(
    new PostgresSpec { Name = "wolverine", ExcludeFromReset = ["wolverine_node*"] }, new RabbitMqSpec { Name = "bus" });
#endregion

public sealed class WolverineProcess() : ShopProcess(
    new PostgresSpec { Name = "wolverine", ExcludeFromReset = ["wolverine_node*"] }, new RabbitMqSpec { Name = "bus" });

public sealed class MartenHost() : WebFixture<Program>(new PostgresSpec { Name = "marten" });

public sealed class MartenProcess() : ShopProcess(new PostgresSpec { Name = "marten" });

#region docs/servers/recipes.md
public sealed class HangfireHost() : WebFixture<Program>(
    new PostgresSpec { Name = "hangfire", ExcludeFromReset = ["hangfire.server", "hangfire.lock"] });
#endregion

public sealed class HangfireProcess() : ShopProcess(
    new PostgresSpec { Name = "hangfire", ExcludeFromReset = ["hangfire.server", "hangfire.lock"] });

public sealed class QuartzHost() : WebFixture<Program>(new PostgresSpec { Name = "quartz" });

public sealed class QuartzProcess() : ShopProcess(new PostgresSpec { Name = "quartz" });

/// <summary>Each test places an order, and must find that one alone.</summary>
/// <param name="servers">The servers.</param>
/// <param name="shop">The application.</param>
/// <param name="polls">Whether the order waits for a poll or a timer, which no wait for an idle system can see.</param>
public abstract class RecipeTests(TopologyFixture<SystemSpec> servers, HttpClient shop, bool polls)
{
    [Theory]
    [InlineData("tea")]
    [InlineData("milk")]
    public async Task An_order_is_processed_in_every_test(string product)
    {
        (await shop.PostAsync($"/orders/{product}", content: null)).EnsureSuccessStatusCode();
        if (polls)
        {
            await servers.Topology.WaitForAsync("the order is stored", token => shop.GetStringAsync("/orders", token), text => text != "");
        }

        await servers.WaitUntilIdleAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(product, await shop.GetStringAsync("/orders"));
        Assert.DoesNotContain(servers.Topology.Events.Events, note => note.ToString().Contains("slow reset", StringComparison.Ordinal));
    }
}

public sealed class EfCoreHostTests(EfCoreHost shop)
    : RecipeTests(shop.Servers, shop.CreateClient(), polls: false), IClassFixture<EfCoreHost>;

public sealed class EfCoreProcessTests(EfCoreProcess shop)
    : RecipeTests(shop, shop["web"].HttpClient, polls: false), IClassFixture<EfCoreProcess>;

public sealed class MassTransitHostTests(MassTransitHost shop)
    : RecipeTests(shop.Servers, shop.CreateClient(), polls: false), IClassFixture<MassTransitHost>;

[MatrixOnly(nameof(EfCoreProcessTests))]
public sealed class MassTransitProcessTests(MassTransitProcess shop)
    : RecipeTests(shop, shop["web"].HttpClient, polls: false), IClassFixture<MassTransitProcess>;

[MatrixOnly(nameof(MassTransitHostTests))]
public sealed class WolverineHostTests(WolverineHost shop)
    : RecipeTests(shop.Servers, shop.CreateClient(), polls: true), IClassFixture<WolverineHost>;

[MatrixOnly(nameof(EfCoreProcessTests))]
public sealed class WolverineProcessTests(WolverineProcess shop)
    : RecipeTests(shop, shop["web"].HttpClient, polls: true), IClassFixture<WolverineProcess>;

[MatrixOnly(nameof(HangfireHostTests))]
public sealed class MartenHostTests(MartenHost shop)
    : RecipeTests(shop.Servers, shop.CreateClient(), polls: true), IClassFixture<MartenHost>;

[MatrixOnly(nameof(EfCoreProcessTests))]
public sealed class MartenProcessTests(MartenProcess shop)
    : RecipeTests(shop, shop["web"].HttpClient, polls: true), IClassFixture<MartenProcess>;

[Collection(nameof(Hangfire))]
public sealed class HangfireHostTests(HangfireHost shop)
    : RecipeTests(shop.Servers, shop.CreateClient(), polls: true), IClassFixture<HangfireHost>;

[MatrixOnly(nameof(HangfireHostTests))]
public sealed class HangfireProcessTests(HangfireProcess shop)
    : RecipeTests(shop, shop["web"].HttpClient, polls: true), IClassFixture<HangfireProcess>;

[MatrixOnly(nameof(HangfireHostTests))]
public sealed class QuartzHostTests(QuartzHost shop)
    : RecipeTests(shop.Servers, shop.CreateClient(), polls: true), IClassFixture<QuartzHost>;

[MatrixOnly(nameof(EfCoreProcessTests))]
public sealed class QuartzProcessTests(QuartzProcess shop)
    : RecipeTests(shop, shop["web"].HttpClient, polls: true), IClassFixture<QuartzProcess>;
