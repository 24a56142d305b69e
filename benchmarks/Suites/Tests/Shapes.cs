using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;

namespace Armadillo.Benchmarks.Suites;

/// <summary>Each test expects empty tables and the seed of the migration.</summary>
public static class Shop
{
    public const int SoldProduct = 7;

    /// <summary>Respawn cannot restore a seed. The fastest way around it is a statement that knows what the tests change.</summary>
    public static string RestoreSeed { get; } = $"UPDATE products SET stock = 10 WHERE id = {SoldProduct}";

    public static TheoryData<int> Rounds(int count) => [.. Enumerable.Range(0, count)];

    public static async Task OrderAsync(WebApplicationFactory<Program> factory)
    {
        var response = await factory.CreateClient().PostAsync("/orders", null);

        Assert.Equal("1 order, 2 countries", await response.Content.ReadAsStringAsync());
    }
}

public abstract class NewFactory(Database database) : IAsyncLifetime
{
    protected WebApplicationFactory<Program> Factory { get; } = new WebApplicationFactory<Program>()
        .WithWebHostBuilder(builder => builder.UseSetting("ConnectionStrings:Shop", database.ConnectionString));

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Factory.DisposeAsync();
        await database.CleanAsync();
    }
}

/// <summary>One server, and a new application for each of 40 tests.</summary>
public sealed class FactoryPerTest(Database database) : NewFactory(database), IClassFixture<Database>
{
    [Theory, MemberData(nameof(Shop.Rounds), 40, MemberType = typeof(Shop))]
    public Task Test(int _) => Shop.OrderAsync(Factory);
}

/// <summary>A server for each of 8 classes, and a new application for each of their 4 tests.</summary>
public abstract class ServerPerClass(Database database) : NewFactory(database), IClassFixture<Database>
{
    [Theory, MemberData(nameof(Shop.Rounds), 4, MemberType = typeof(Shop))]
    public Task Test(int _) => Shop.OrderAsync(Factory);
}

public sealed class ServerPerClass1(Database database) : ServerPerClass(database);
public sealed class ServerPerClass2(Database database) : ServerPerClass(database);
public sealed class ServerPerClass3(Database database) : ServerPerClass(database);
public sealed class ServerPerClass4(Database database) : ServerPerClass(database);
public sealed class ServerPerClass5(Database database) : ServerPerClass(database);
public sealed class ServerPerClass6(Database database) : ServerPerClass(database);
public sealed class ServerPerClass7(Database database) : ServerPerClass(database);
public sealed class ServerPerClass8(Database database) : ServerPerClass(database);

/// <summary>One server and one application for many tests.</summary>
public abstract class ShopHost(Database database) : WebApplicationFactory<Program>, IAsyncLifetime
{
    public Database Database => database;

    public Task InitializeAsync() => Database.InitializeAsync();

    async Task IAsyncLifetime.DisposeAsync()
    {
        await DisposeAsync();
        await Database.DisposeAsync();
    }

    protected override void ConfigureWebHost(IWebHostBuilder builder) =>
        builder.UseSetting("ConnectionStrings:Shop", Database.ConnectionString);
}

public sealed class Host() : ShopHost(new Database());

/// <summary>200 tests with empty tables.</summary>
public sealed class OneFactory(Host host) : IClassFixture<Host>, IAsyncLifetime
{
    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => host.Database.CleanAsync();

    [Theory, MemberData(nameof(Shop.Rounds), 200, MemberType = typeof(Shop))]
    public Task Test(int _) => Shop.OrderAsync(host);
}

public sealed class SeededHost() : ShopHost(new Database(DataKind.Seeded))
{
    protected override void ConfigureWebHost(IWebHostBuilder builder) => base.ConfigureWebHost(builder.UseSetting("Products", "100000"));
}

/// <summary>100 tests that each change one of 100,000 seeded rows.</summary>
public sealed class SeededTables(SeededHost host) : IClassFixture<SeededHost>, IAsyncLifetime
{
    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => host.Database.CleanAsync();

    [Theory, MemberData(nameof(Shop.Rounds), 100, MemberType = typeof(Shop))]
    public async Task Test(int _)
    {
        var response = await host.CreateClient().PostAsync($"/products/{Shop.SoldProduct}/sales", null);

        Assert.Equal("9", await response.Content.ReadAsStringAsync());
    }
}

/// <summary>The classes of a collection would take turns, so they find the host in a static field.</summary>
public sealed class SharedHost() : ShopHost(new Database(DataKind.Shared))
{
    private static int _userCount = SharedData.ClassCount;

    public static Lazy<Task<SharedHost>> Instance { get; } = new(() => Task.Run(async () =>
    {
        var host = new SharedHost();
        await host.InitializeAsync();
        host.Client = host.CreateClient();
        return host;
    }));

    /// <summary>One for all tests, because <c>CreateClient</c> is not thread-safe.</summary>
    public HttpClient Client { get; private set; } = null!;

    /// <summary>Stops the host after the last class.</summary>
    public sealed class Use : IAsyncLifetime
    {
        public SharedHost Host { get; private set; } = null!;

        public async Task InitializeAsync() => Host = await Instance.Value;

        public Task DisposeAsync() =>
            Interlocked.Decrement(ref _userCount) == 0 ? ((IAsyncLifetime)Host).DisposeAsync() : Task.CompletedTask;
    }
}

/// <summary>One server and one application for 8 parallel classes of 25 tests, which use unique data and need no cleanup.</summary>
public abstract class SharedData(SharedHost.Use use) : IClassFixture<SharedHost.Use>
{
    public const int ClassCount = 8;

    [Theory, MemberData(nameof(Shop.Rounds), 25, MemberType = typeof(Shop))]
    public async Task Test(int _)
    {
        var response = await use.Host.Client.PostAsync($"/customers/{Guid.NewGuid()}", null);

        Assert.Equal("1", await response.Content.ReadAsStringAsync());
    }
}

public sealed class SharedData1(SharedHost.Use use) : SharedData(use);
public sealed class SharedData2(SharedHost.Use use) : SharedData(use);
public sealed class SharedData3(SharedHost.Use use) : SharedData(use);
public sealed class SharedData4(SharedHost.Use use) : SharedData(use);
public sealed class SharedData5(SharedHost.Use use) : SharedData(use);
public sealed class SharedData6(SharedHost.Use use) : SharedData(use);
public sealed class SharedData7(SharedHost.Use use) : SharedData(use);
public sealed class SharedData8(SharedHost.Use use) : SharedData(use);
