using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.Logging;

namespace Examples.Postgres.OneApplication;

#region docs/servers/applications.md
public sealed class ShopHost : WebApplicationFactory<Program>, IAsyncLifetime
{
    private readonly PostgresFixture _postgres = new();

    public Task InitializeAsync() => _postgres.StartAsync();

    async Task IAsyncLifetime.DisposeAsync()
    {
        await DisposeAsync();
        await _postgres.DisposeAsync();
    }

    protected override void ConfigureWebHost(IWebHostBuilder builder) => builder
        .UseSetting("ConnectionStrings:Shop", _postgres.ConnectionString)
        .ConfigureLogging(logging => logging.AddTestOutput(_postgres));
}

public sealed class OrderTests(ShopHost shop) : IClassFixture<ShopHost>
{
    [Fact]
    public async Task There_is_no_order_yet() => Assert.Equal("0", await shop.CreateClient().GetStringAsync("/orders"));
}
#endregion
