using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Baselines;
using Armadillo.Testing.ArangoDb.Search;

namespace Armadillo.Testing.ArangoDb.Tests.Baselines;

/// <summary>The emulator cannot search, so these tests check the requests that a real server would get.</summary>
public sealed class SearchIndexesTests
{
    [Fact]
    public async Task Each_view_is_queried_with_waitForSync_and_each_inverted_index_through_a_temporary_view()
    {
        var requests = new List<(string Route, JsonNode? Body)>();
        var search = new SearchIndexes((method, route, body, _) =>
        {
            requests.Add(($"{method} {route}", body));
            return Task.FromResult(JsonNode.Parse($"{method} {route}" switch
            {
                "GET collection?excludeSystem=true" => """{"result":[{"name":"books"}]}""",
                "GET index?collection=books" => """{"indexes":[{"type":"primary","name":"primary"},{"type":"inverted","name":"words"}]}""",
                "GET view" => """{"result":[{"name":"catalog"}]}""",
                _ => "{}",
            })!);
        });

        await search.WaitForAllAsync(CancellationToken.None);

        var changes = requests.FindAll(request => !request.Route.StartsWith("GET", StringComparison.Ordinal));
        var temporary = $"{changes[1].Body!["name"]}";
        Assert.Equal(["POST cursor", "POST view", "POST cursor", $"DELETE view/{temporary}"], changes.Select(request => request.Route));
        Assert.Equal("""[{"collection":"books","index":"words"}]""", changes[1].Body!["indexes"]!.ToJsonString());
        Assert.Equal(["catalog", temporary], [$"{changes[0].Body!["bindVars"]!["@view"]}", $"{changes[2].Body!["bindVars"]!["@view"]}"]);
        Assert.Contains("waitForSync: true", $"{changes[0].Body!["query"]}", StringComparison.Ordinal);
    }

    [Fact]
    public void The_training_of_a_vector_index_is_no_change_of_its_definition()
    {
        var training = Define("""{"id":"books/7","type":"vector","params":{"nLists":2},"trainingState":"training"}""");

        Assert.Equal(training, Define("""{"id":"books/7","type":"vector","params":{"nLists":2},"trainingState":"ready"}"""));
        Assert.NotEqual(training, Define("""{"id":"books/7","type":"vector","params":{"nLists":3},"trainingState":"training"}"""));

        static string Define(string index) => StoredCollection.GetIndexDefinition(JsonNode.Parse(index)!).ToJsonString();
    }
}
