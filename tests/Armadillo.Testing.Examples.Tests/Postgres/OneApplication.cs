using Armadillo.Testing;
using Armadillo.Testing.Postgres;

namespace Examples.Postgres.OneApplication;

#region docs/servers/applications.md
public sealed class ShopHost() : WebFixture<Program>(new PostgresSpec { Name = "Shop" });

public sealed class OrderTests(ShopHost shop)
{
    [Fact]
    public async Task There_is_no_order_yet() => Assert.Equal("0", await shop.CreateClient().GetStringAsync("/orders"));
}
#endregion

#region docs/servers/applications.md
public sealed class SeededHost : WebFixture<Program>
{
    public SeededHost() : base(new PostgresSpec { Name = "Shop" })
    {
        Settings["Reports:Database"] = "{Shop:connectionString}";
        KeepConnectionString("Telemetry");
    }

    protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
        CreateClient().PostAsync("/orders", null, cancellationToken);
}
#endregion

public sealed class SeedTests(SeededHost shop) : IClassFixture<SeededHost>
{
    [Fact]
    public async Task The_seed_is_there() => Assert.Equal("1", await shop.CreateClient().GetStringAsync("/orders"));
}
