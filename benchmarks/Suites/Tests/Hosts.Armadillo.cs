using Microsoft.AspNetCore.Hosting;

namespace Armadillo.Benchmarks.Suites;

/// <summary>The fixture that docs/servers/applications.md describes.</summary>
public abstract class ShopHost() : WebFixture<Program>(new PostgresSpec { Name = "Shop" })
{
    /// <summary>The adapter resets the server after each test.</summary>
    public Func<Task> CleanAsync { get; } = static () => Task.CompletedTask;
}

public sealed class EmptyHost : ShopHost;

public sealed class SeededHost : ShopHost
{
    protected override void ConfigureWebHost(IWebHostBuilder builder) => builder.UseSetting("Products", Shop.ProductCount);
}

public sealed class SharedHost : ShopHost
{
    public override bool TestsShareData => true;

    /// <summary>One for all tests, because <c>CreateClient</c> is not thread-safe.</summary>
    public HttpClient Client { get; private set; } = null!;

    protected override Task OnStartedAsync(CancellationToken cancellationToken)
    {
        Client = CreateClient();
        return Task.CompletedTask;
    }
}

public abstract partial class ManyClasses : IClassFixture<EmptyHost>;
