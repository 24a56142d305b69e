using System.Text.Json.Nodes;

namespace Armadillo.ArangodEmulator.Tests.Queries;

[Collection(QueryServer.Collection)]
[Trait("Server", "Any")]
public sealed class ModificationTests(QueryServer server)
{
    [Fact]
    public async Task An_upsert_sees_what_it_wrote_for_earlier_rows()
    {
        var c = await server.CreateCollectionAsync();
        await server.AssertRowsAsync(
            "[[null,1],[null,1],[1,2]]",
            $"FOR k IN ['a', 'b', 'a'] UPSERT {{ k }} INSERT {{ k, n: 1 }} UPDATE {{ n: OLD.n + 1 }} IN {c} RETURN [OLD.n, NEW.n]");
    }

    [Theory]
    [InlineData("INSERT { _key: 'a', b: 2 } INTO @@c OPTIONS { overwriteMode: 'update' }", "{'a':{'x':1},'b':2}")]
    [InlineData("INSERT { _key: 'a', b: 2 } INTO @@c OPTIONS { overwriteMode: 'ignore' }", "{'a':{'x':1}}")]
    [InlineData("UPDATE 'a' WITH { a: { y: 2 } } IN @@c", "{'a':{'x':1,'y':2}}")]
    [InlineData("UPDATE 'a' WITH { a: null } IN @@c OPTIONS { keepNull: false }", "{}")]
    [InlineData("UPDATE 'a' WITH { b: { c: null, d: 1 } } IN @@c OPTIONS { keepNull: false }", "{'a':{'x':1},'b':{'d':1}}")]
    [InlineData("UPSERT { _key: 'a' } INSERT {} REPLACE { b: OLD.a.x } IN @@c", "{'b':1}")]
    public async Task A_document_is_changed_as_the_options_say(string query, string expected)
    {
        var parameters = $$"""{"@c":"{{await server.CreateCollectionAsync()}}"}""";
        await server.RowsAsync("INSERT { _key: 'a', a: { x: 1 } } INTO @@c", parameters);
        await server.RowsAsync(query, parameters);
        await server.AssertRowsAsync($"[{expected}]", "FOR d IN @@c RETURN UNSET(d, '_key', '_id', '_rev')", parameters);
    }

    [Theory]
    [InlineData("UPDATE 'a' WITH {}", "[true]")]
    [InlineData("UPSERT { n: 1 } INSERT {} UPDATE {}", "[true]")]
    [InlineData("UPDATE 'a' WITH { n: 1 }", "[false]")]
    [InlineData("REPLACE 'a' WITH {}", "[false]")]
    public async Task Only_an_empty_update_keeps_the_revision(string write, string expected)
    {
        var c = await server.CreateCollectionAsync();
        await server.RowsAsync($"INSERT {{ _key: 'a', n: 1 }} INTO {c}");
        await server.AssertRowsAsync(expected, $"{write} IN {c} RETURN OLD._rev == NEW._rev");
    }

    [Fact]
    public async Task Another_collection_can_be_counted_after_a_write()
    {
        var c = await server.CreateCollectionAsync();
        await server.AssertRowsAsync("[3]", $"INSERT {{}} INTO {c} RETURN LENGTH(products)");
        Assert.Equal(1579, (await server.QueryAsync($"INSERT {{}} INTO {c} RETURN LENGTH({c})")).ErrorNum);
    }

    [Fact]
    public async Task A_query_that_fails_leaves_none_of_its_collections_changed()
    {
        var (first, second) = (await server.CreateCollectionAsync(), await server.CreateCollectionAsync());
        var answer = await server.QueryAsync($"FOR i IN 1..2 INSERT {{}} INTO {first} INSERT {{ _key: 'same' }} INTO {second}");
        Assert.Equal((409, 1210L), (answer.Status, answer.ErrorNum));
        await server.AssertRowsAsync("[0]", $"RETURN LENGTH({first}) + LENGTH({second})");
    }

    [Fact]
    public async Task Concurrent_exclusive_upserts_make_one_document_and_lose_no_update()
    {
        var c = await server.CreateCollectionAsync();
        var upsert = $"UPSERT {{ k: 1 }} INSERT {{ k: 1, n: 1 }} UPDATE {{ n: OLD.n + 1 }} IN {c} OPTIONS {{ exclusive: true }}";
        await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => server.RowsAsync(upsert)));
        await server.AssertRowsAsync("[20]", $"FOR d IN {c} RETURN d.n");
    }

    [Fact]
    public async Task Upserts_in_two_transactions_do_not_see_each_other_and_both_insert()
    {
        var c = await server.CreateCollectionAsync();
        var upsert = new JsonObject { ["query"] = $"UPSERT {{ k: 1 }} INSERT {{ k: 1 }} UPDATE {{}} IN {c}" }.ToJsonString();
        string[] transactions = [await BeginAsync(c), await BeginAsync(c)];
        foreach (var id in transactions)
        {
            var answer = await server.Database.SendAsync(HttpMethod.Post, "/_api/cursor", upsert, ("x-arango-trx-id", id));
            Assert.Equal(201, answer.Status);
        }

        await server.AssertRowsAsync("[0]", $"RETURN LENGTH({c})");
        foreach (var id in transactions)
        {
            Assert.Equal(200, (await server.Database.SendAsync(HttpMethod.Put, $"/_api/transaction/{id}")).Status);
        }

        await server.AssertRowsAsync("[2]", $"RETURN LENGTH({c})");
    }

    [Fact]
    public async Task A_subquery_writes_the_collection_of_its_loop_which_does_not_see_that()
    {
        var c = await server.CreateCollectionAsync();
        await server.RowsAsync($"FOR i IN 1..2 INSERT {{}} INTO {c}");

        await server.AssertRowsAsync("[1,1]", $"FOR d IN {c} LET copy = (INSERT {{}} INTO {c}) RETURN 1");

        await server.AssertRowsAsync("[4]", $"RETURN LENGTH({c})");
    }

    private async Task<string> BeginAsync(string collection)
    {
        var answer = await server.PostAsync("/_api/transaction/begin", $$$"""{"collections":{"write":["{{{collection}}}"]}}""");
        return (string)answer.Body!["result"]!["id"]!;
    }
}
