using Armadillo.Testing.Redis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using StackExchange.Redis;

namespace Armadillo.Testing.Applications.Tests;

/// <summary>A list of products for tests in which the kind of server does not matter. Redis starts and is saved at little cost.</summary>
internal sealed class ShopCache() : SystemFixture(new RedisSpec())
{
    public const string Key = "orders";

    public string ConnectionString => Topology.Instances[0].Access["connectionString"];

    /// <summary>A product of the fixture's own baseline.</summary>
    public string? FirstProduct { get; init; }

    public ClassSetUpMode ClassSetUps { get; init; }

    /// <summary>An application that the tests share.</summary>
    public IHost? Shared { get; set; }

    public static async Task<RedisResult> RunAsync(string address, string command, params object[] arguments)
    {
        await using var connection = await ConnectionMultiplexer.ConnectAsync($"{address},allowAdmin=true");
        return await connection.GetDatabase().ExecuteAsync(command, arguments);
    }

    public static Task AddAsync(string address, string product) => RunAsync(address, "RPUSH", Key, product);

    /// <summary>Adds a product if there is none.</summary>
    public static async Task SeedAsync(string address, string product)
    {
        if (await ListAsync(address) == "")
        {
            await AddAsync(address, product);
        }
    }

    public static async Task<string> ListAsync(string address) =>
        string.Join(',', ((string[])(await RunAsync(address, "LRANGE", Key, 0, -1))!).Order(StringComparer.Ordinal));

    /// <summary>Creates a host that seeds a product when it is started.</summary>
    public static IHost CreateHost(string address, string seed) => ShopDatabase.CreateHost(address, () => SeedAsync(address, seed));

    public Task AddAsync(string product) => AddAsync(ConnectionString, product);

    public Task SeedAsync(string product) => SeedAsync(ConnectionString, product);

    public async Task ExpectAsync(string products) => Assert.Equal(products, await ListAsync(ConnectionString));

    public Task<IHost> StartApplicationAsync(string seed, Func<Task>? backgroundWork = null) =>
        StartApplicationAsync(address => SeedAsync(address, seed), backgroundWork);

    public async Task<IHost> StartApplicationAsync(Func<string, Task> startUpAsync, Func<Task>? backgroundWork = null)
    {
        var address = ConnectionString;
        var host = ShopDatabase.CreateHost(address, () => startUpAsync(address), backgroundWork);
        await host.StartAsync();
        return host;
    }

    public async Task RunApplicationAsync(Func<string, Task> startUpAsync)
    {
        using var host = await StartApplicationAsync(startUpAsync);
        await host.StopAsync();
    }

    protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
        FirstProduct is null ? Task.CompletedTask : AddAsync(FirstProduct);

    protected override void ConfigureServices(IServiceCollection services) =>
        services.Configure<TestOptions>(options => options.ClassSetUps = ClassSetUps);
}
