using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;

namespace Armadillo.Benchmarks.Suites;

/// <summary>Each test expects empty tables and the seed of the migration.</summary>
public static class Shop
{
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

/// <summary>One server and one application for 200 tests.</summary>
public sealed class Host : WebApplicationFactory<Program>, IAsyncLifetime
{
    public Database Database { get; } = new();

    public Task InitializeAsync() => Database.InitializeAsync();

    async Task IAsyncLifetime.DisposeAsync()
    {
        await DisposeAsync();
        await Database.DisposeAsync();
    }

    protected override void ConfigureWebHost(IWebHostBuilder builder) =>
        builder.UseSetting("ConnectionStrings:Shop", Database.ConnectionString);
}

public sealed class OneFactory(Host host) : IClassFixture<Host>, IAsyncLifetime
{
    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => host.Database.CleanAsync();

    [Theory, MemberData(nameof(Shop.Rounds), 200, MemberType = typeof(Shop))]
    public Task Test(int _) => Shop.OrderAsync(host);
}
