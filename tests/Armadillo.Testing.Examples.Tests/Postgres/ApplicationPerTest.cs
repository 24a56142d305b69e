using System.Net;
using System.Net.Http.Json;
using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.Logging;

namespace Examples.Postgres.ApplicationPerTest;

public sealed class ShopDatabase() : PostgresFixture(SqlMigration.FromFile("schema.sql"));

#region docs/start/migrating.md
public sealed class OrderTests(TestDatabase database, ITestRun test) : IClassFixture<ShopDatabase>, IDisposable
{
    private readonly WebApplicationFactory<Program> _shop = new WebApplicationFactory<Program>().WithWebHostBuilder(builder => builder
        .UseSetting("ConnectionStrings:Shop", database.ConnectionString)
        .ConfigureLogging(logging => logging.AddTestOutput(test)));

    public void Dispose() => _shop.Dispose();

    [Fact]
    public async Task An_order_is_stored()
    {
        var response = await _shop.CreateClient().PostAsJsonAsync("/orders", new { Product = "tea", Quantity = 3 });

        Assert.Equal(HttpStatusCode.Created, response.StatusCode);
    }
}
#endregion
