using Armadillo.ArangodEmulator.Tests.Processes;

namespace Armadillo.ArangodEmulator.Tests.Queries;

[Collection(QueryServer.Collection)]
[Trait("Server", "Any")]
public sealed class TraversalTests(QueryServer server)
{
    [Theory]
    [InlineData("OUTBOUND 'towns/A' roads", "['AB','AD']")]
    [InlineData("0..1 INBOUND { _id: 'towns/D' } GRAPH 'map'", "['D','DA','DC']")]
    [InlineData("ANY 'towns/B' roads", "['BA','BC']")]
    [InlineData("ANY 'towns/B' INBOUND roads", "['BA']")]
    [InlineData("2..3 OUTBOUND 'towns/A' roads", "['ABC','ABCD','ADA','ADAB']")]
    [InlineData("2..9 OUTBOUND 'towns/A' roads OPTIONS { uniqueVertices: 'path' }", "['ABC','ABCD']")]
    [InlineData("1..9 OUTBOUND 'towns/A' roads OPTIONS { order: 'bfs', uniqueVertices: 'global' }", "['AB','ABC','AD']")]
    [InlineData("1..9 OUTBOUND 'towns/A' roads PRUNE v._key IN ['C', 'D']", "['AB','ABC','AD']")]
    [InlineData("1..3 OUTBOUND 'towns/A' roads FILTER p.edges[*].km ALL == 1", "['AB','ABC','ABCD']")]
    [InlineData("1..3 ANY 'towns/E' roads", "[]")]
    public Task A_traversal_finds_these_paths(string traversal, string expected) => server.AssertRowsAsync(
        expected, $"FOR v, e, p IN {traversal} LET path = CONCAT(p.vertices[*]._key) SORT path RETURN path");

    [Theory]
    [InlineData("'towns/D' roads", "[['A',null],['D',9]]")]
    [InlineData("'towns/D' GRAPH 'map' OPTIONS { weightAttribute: 'km' }", "[['A',null],['B',1],['C',1],['D',1]]")]
    [InlineData("'towns/E' roads", "[]")]
    public Task The_shortest_path_has_the_fewest_edges_or_the_least_weight(string target, string expected) =>
        server.AssertRowsAsync(expected, $"FOR v, e IN OUTBOUND SHORTEST_PATH 'towns/A' TO {target} RETURN [v._key, e.km]");

    [Fact]
    [Trait("Server", "Emulator")]
    public async Task A_traversal_without_an_end_stops_at_a_limit_or_is_refused()
    {
        const string Endless = "FOR v IN 1..1000000000 ANY 'towns/A' roads OPTIONS { uniqueEdges: 'none' }";
        await server.AssertRowsAsync("[1,1]", $"{Endless} LIMIT 2 RETURN 1");
        Assert.Equal(501, (await server.QueryAsync($"{Endless} COLLECT WITH COUNT INTO n RETURN n")).Status);
    }

    [Theory]
    [InlineData("null")]
    [InlineData("1")]
    [InlineData("SHORTEST_PATH 'towns/A' TO true")]
    public async Task A_constant_that_is_no_vertex_is_an_error(string start) =>
        Assert.Equal(1501, (await server.QueryAsync($"FOR v IN OUTBOUND {start} roads RETURN v")).ErrorNum);

    [Fact]
    public async Task A_new_database_has_no_graphs_and_an_empty_one_cannot_be_traversed()
    {
        await using var db = await DataServer.StartAsync();
        DataServer.AssertJson("[]", (await db.OkAsync("POST cursor {'query':'FOR g IN _graphs RETURN g'}"))["result"]);
        await db.OkAsync("POST gharial {'name':'g'}");

        await db.FailsAsync(400, 1940, "POST cursor {'query':'FOR v IN ANY @v GRAPH @g RETURN v','bindVars':{'v':'c/a','g':'g'}}");
    }
}
