namespace Armadillo.Benchmarks.Suites;

/// <summary>Runs the cleanup of a side after each test.</summary>
public abstract class CleanedTests(ShopHost host) : IClassFixture<ShopHost>, IAsyncLifetime
{
    protected ShopHost Host => host;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => host.CleanAsync();
}

/// <summary>One selected test, as in an editor.</summary>
public sealed class MySqlOneTest(ShopHost host) : CleanedTests(host)
{
    [Fact]
    public Task Test() => Shop.OrderAsync(Host);
}

/// <summary>200 tests on one application.</summary>
public sealed class MySqlManyTests(ShopHost host) : CleanedTests(host)
{
    [Theory, MemberData(nameof(Shop.Rounds), 200, MemberType = typeof(Shop))]
    public Task Test(int _) => Shop.OrderAsync(Host);
}
