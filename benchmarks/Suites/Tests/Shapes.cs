using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;

namespace Armadillo.Benchmarks.Suites;

/// <summary>Runs the cleanup of a side after each test. The other part of each partial class says how that side shares its host.</summary>
public abstract class CleanedTests(ShopHost host) : IAsyncLifetime
{
    protected ShopHost Host => host;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => host.CleanAsync();
}

/// <summary>One selected test, as in an editor.</summary>
public sealed class OneTest(EmptyHost host) : CleanedTests(host), IClassFixture<EmptyHost>
{
    [Fact]
    public Task Test() => Shop.OrderAsync(Host);
}

/// <summary>40 tests that send 300 queries each.</summary>
public sealed class ManyQueries(EmptyHost host) : CleanedTests(host), IClassFixture<EmptyHost>
{
    [Theory, MemberData(nameof(Shop.Rounds), 40, MemberType = typeof(Shop))]
    public async Task Test(int _) => Assert.Equal("600", await Host.CreateClient().GetStringAsync("/countries?times=300"));
}

/// <summary>1,000 tests on one application.</summary>
public sealed partial class ManyTests(EmptyHost host) : CleanedTests(host)
{
    [Theory, MemberData(nameof(Shop.Rounds), 1000, MemberType = typeof(Shop))]
    public Task Test(int _) => Shop.OrderAsync(Host);
}

/// <summary>30 classes of 5 tests on one application.</summary>
public abstract partial class OneApplication(EmptyHost host) : CleanedTests(host)
{
    [Theory, MemberData(nameof(Shop.Rounds), 5, MemberType = typeof(Shop))]
    public Task Test(int _) => Shop.OrderAsync(Host);
}

/// <summary>The same, but only this library starts an application for each class.</summary>
public abstract partial class ManyClasses(EmptyHost host) : CleanedTests(host)
{
    [Theory, MemberData(nameof(Shop.Rounds), 5, MemberType = typeof(Shop))]
    public Task Test(int _) => Shop.OrderAsync(Host);
}

/// <summary>8 classes of 4 tests, with a fixture for each class on every side.</summary>
public abstract class ServerPerClass(EmptyHost host) : CleanedTests(host), IClassFixture<EmptyHost>
{
    [Theory, MemberData(nameof(Shop.Rounds), 4, MemberType = typeof(Shop))]
    public Task Test(int _) => Shop.OrderAsync(Host);
}

/// <summary>100 tests that each change one of 100,000 seeded rows.</summary>
public sealed class SeededTables(SeededHost host) : CleanedTests(host), IClassFixture<SeededHost>
{
    [Theory, MemberData(nameof(Shop.Rounds), 100, MemberType = typeof(Shop))]
    public async Task Test(int _)
    {
        var response = await Host.CreateClient().PostAsync($"/products/{Shop.SoldProduct}/sales", null);

        Assert.Equal("9", await response.Content.ReadAsStringAsync());
    }
}

/// <summary>One application for 8 parallel classes of 25 tests, which use unique data and need no cleanup.</summary>
public abstract partial class SharedData(SharedHost host)
{
    public const int ClassCount = 8;

    [Theory, MemberData(nameof(Shop.Rounds), 25, MemberType = typeof(Shop))]
    public async Task Test(int _)
    {
        var response = await host.Client.PostAsync($"/customers/{Guid.NewGuid()}", null);

        Assert.Equal("1", await response.Content.ReadAsStringAsync());
    }
}

/// <summary>One server, and a factory of their own for each of 40 tests.</summary>
public sealed class FactoryPerTest(Database database) : IClassFixture<Database>, IAsyncLifetime
{
    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => database.CleanAsync();

    [Theory, MemberData(nameof(Shop.Rounds), 40, MemberType = typeof(Shop))]
    public async Task Test(int _)
    {
        await using var factory = new WebApplicationFactory<Program>();

        await Shop.OrderAsync(factory.WithWebHostBuilder(web => web.UseSetting("ConnectionStrings:Shop", database.ConnectionString)));
    }
}
