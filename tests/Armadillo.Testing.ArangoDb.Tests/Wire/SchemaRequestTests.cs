using System.Text;
using Armadillo.Testing.ArangoDb.Wire;

namespace Armadillo.Testing.ArangoDb.Tests.Wire;

public sealed class SchemaRequestTests
{
    [Theory]
    [InlineData("POST /_db/acme/_api/collection", "create collection after 200 201 202")]
    [InlineData("PUT /_api/collection/orders/rename", "rename collection after 200 201 202")]
    [InlineData("DELETE /_api/database/acme", "drop database after 200 201 202")]
    [InlineData("POST /_api/index?collection=orders", "create index after 201")]
    [InlineData("DELETE /_api/index/orders/17", "drop index after 200 201 202")]
    [InlineData("DELETE //_db/acme/_api//index/orders%2F17", "drop index after 200 201 202")]
    [InlineData("GET /_api/collection/orders", "")]
    [InlineData("PUT /_api/collection/orders/truncate", "")]
    [InlineData("POST /_api/document/collection", "")]
    [InlineData("POST /_api/gharial/shop/vertex/orders", "")]
    public void A_change_of_the_schema_is_an_effect_without_rows(string line, string expected)
    {
        ReadOnlySpan<byte> data = Encoding.ASCII.GetBytes($"{line} HTTP/1.1\r\nHost: db\r\n\r\n");

        var request = new ArangoProtocol().CreateReader().ReadRequest(ref data)!;

        var statuses = string.Join(' ', request.ConfirmingResponses);
        Assert.Equal(expected, string.Concat(request.EffectsWithoutRows.Select(effect => $"{effect} after {statuses}")));
    }
}
