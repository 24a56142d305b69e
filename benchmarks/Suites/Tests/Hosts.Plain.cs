using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;

namespace Armadillo.Benchmarks.Suites;

/// <summary>The usual factory with a database, for the sides without this library.</summary>
public abstract class ShopHost(Database database) : WebApplicationFactory<Program>, IAsyncLifetime
{
    public Task InitializeAsync() => database.InitializeAsync();

    public Task CleanAsync() => database.CleanAsync();

    async Task IAsyncLifetime.DisposeAsync()
    {
        await DisposeAsync();
        await database.DisposeAsync();
    }

    protected override void ConfigureWebHost(IWebHostBuilder builder) =>
        builder.UseSetting("ConnectionStrings:Shop", database.ConnectionString);
}

public sealed class EmptyHost() : ShopHost(new Database());

public sealed class SeededHost() : ShopHost(new Database(DataKind.Seeded))
{
    protected override void ConfigureWebHost(IWebHostBuilder builder) =>
        base.ConfigureWebHost(builder.UseSetting("Products", Shop.ProductCount));
}

/// <summary>The classes of a collection would take turns, so they find the host in a static field. The last one stops it.</summary>
public sealed class SharedHost : IAsyncLifetime
{
    private static readonly Lazy<Task<(IAsyncLifetime Host, HttpClient Client)>> _started = new(() => Task.Run(StartAsync));
    private static int _userCount = SharedData.ClassCount;

    /// <summary>One for all tests, because <c>CreateClient</c> is not thread-safe.</summary>
    public HttpClient Client { get; private set; } = null!;

    public async Task InitializeAsync() => Client = (await _started.Value).Client;

    public async Task DisposeAsync()
    {
        if (Interlocked.Decrement(ref _userCount) == 0)
        {
            await (await _started.Value).Host.DisposeAsync();
        }
    }

    private static async Task<(IAsyncLifetime, HttpClient)> StartAsync()
    {
        var host = new UncleanedHost();
        await host.InitializeAsync();
        return (host, host.CreateClient());
    }

    private sealed class UncleanedHost() : ShopHost(new Database(DataKind.Shared));
}

[CollectionDefinition(nameof(OneHost))]
public sealed class OneHost : ICollectionFixture<EmptyHost>;

[Collection(nameof(OneHost))]
public sealed partial class ManyTests;

[Collection(nameof(OneHost))]
public abstract partial class OneApplication;

[Collection(nameof(OneHost))]
public abstract partial class ManyClasses;

public abstract partial class SharedData : IClassFixture<SharedHost>;
