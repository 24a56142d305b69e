using System.Net;
using System.Net.Http.Json;
using Armadillo.Testing;
using Armadillo.Testing.Postgres;

namespace Examples.Postgres.ApplicationProcess;

#region docs/servers/applications.md
public sealed class Shop() : SystemFixture(
    new PostgresSpec { Name = "db", Migrations = [.. SqlMigration.FromDirectory("migrations")] },
    new ApplicationSpec<Program>("web") { Environment = { ["ConnectionStrings__Shop"] = "{db:connectionString}" } });

public sealed class OrderTests(Shop shop) : IClassFixture<Shop>
{
    [Fact]
    public async Task An_order_is_stored()
    {
        var response = await shop["web"].HttpClient.PostAsJsonAsync("/orders", new { Product = "tea", Quantity = 3 });

        Assert.Equal(HttpStatusCode.Created, response.StatusCode);
    }
}
#endregion
