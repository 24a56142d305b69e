using Armadillo.Testing;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.RequestFailures;

namespace Examples.ArangoDb.Recordings;

[ObserveConnections]
public sealed class ObservedServer() : SingleServerFixture(ArangoMigration.FromFile("products.json"));

public sealed class QueryCountTests(ObservedServer shop) : IClassFixture<ObservedServer>
{
    [Fact]
    public async Task The_list_of_products_takes_one_query()
    {
        var sent = await shop.RecordRequestsAsync(() => shop.MainDatabase.QueryAsync("FOR p IN products RETURN p"));

        sent.AssertExactly(1, Requests.Reading("products"));
    }
}
