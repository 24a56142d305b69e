using System.Net;
using System.Net.Http.Json;
using Armadillo.Testing;
using Armadillo.Testing.Postgres;

namespace Examples.Postgres.ApplicationProcess;

#region docs/applications.md
public sealed class Shop() : ApplicationFixture<Program>(Migration.FromDirectory("migrations"));

public sealed class OrderTests(Shop shop) : IClassFixture<Shop>
{
    [Fact]
    public async Task An_order_is_stored()
    {
        var answer = await shop.HttpClient.PostAsJsonAsync("/orders", new { Product = "tea", Quantity = 3 });

        Assert.Equal(HttpStatusCode.Created, answer.StatusCode);
    }
}
#endregion
