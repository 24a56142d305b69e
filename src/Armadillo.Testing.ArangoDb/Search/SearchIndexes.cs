using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Http;

namespace Armadillo.Testing.ArangoDb.Search;

/// <summary>
/// Waits until the views and inverted indexes of one database have caught up with its documents. They are only eventually consistent:
/// https://docs.arangodb.com/3.12/index-and-search/arangosearch/#dealing-with-eventual-consistency
/// </summary>
/// <param name="sendAsync">Sends a request to a path below <c>/_api</c> of the database, and throws unless it succeeds.</param>
internal sealed class SearchIndexes(Func<HttpMethod, string, JsonNode?, CancellationToken, Task<JsonNode>> sendAsync)
{
    private const string WaitingQuery = "FOR d IN @@view SEARCH 1 == 1 OPTIONS { waitForSync: true } LIMIT 1 RETURN 1";

    /// <summary>Returns the inverted ones among the indexes of a collection.</summary>
    public static IEnumerable<InvertedIndex> FindInverted(string collection, IEnumerable<JsonNode?> indexes) => indexes
        .Where(index => $"{index?["type"]}" == "inverted")
        .Select(index => new InvertedIndex(collection, $"{index!["name"]}"));

    /// <summary>Finds all views and inverted indexes, and waits for them.</summary>
    public async Task WaitForAllAsync(CancellationToken cancellationToken)
    {
        var indexes = new List<InvertedIndex>();
        foreach (var collection in await ListNamesAsync("collection?excludeSystem=true", cancellationToken).ConfigureAwait(false))
        {
            var path = ApiRoute.Indexes(collection);
            var response = await sendAsync(HttpMethod.Get, path, null, cancellationToken).ConfigureAwait(false);
            indexes.AddRange(FindInverted(collection, response["indexes"]!.AsArray()));
        }

        var views = await ListNamesAsync("view", cancellationToken).ConfigureAwait(false);
        await WaitAsync(views, indexes, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits for the given views and indexes. Without any, it sends no request.</summary>
    public async Task WaitAsync(IEnumerable<string> views, IEnumerable<InvertedIndex> indexes, CancellationToken cancellationToken)
    {
        foreach (var view in views)
        {
            await WaitForViewAsync(view, cancellationToken).ConfigureAwait(false);
        }

        foreach (var index in indexes)
        {
            await WaitForIndexAsync(index, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// A query waits for an index only if its filter fits the indexed fields. A view over the index needs no such filter. Each index gets
    /// its own, because the indexes of one view must agree in their sorting and analyzers.
    /// </summary>
    private async Task WaitForIndexAsync(InvertedIndex index, CancellationToken cancellationToken)
    {
        var name = $"armadillo_{Guid.NewGuid():N}";
        var view = new JsonObject
        {
            ["name"] = name,
            ["type"] = "search-alias",
            ["indexes"] = new JsonArray(new JsonObject { ["collection"] = index.Collection, ["index"] = index.Name }),
        };
        await sendAsync(HttpMethod.Post, "view", view, cancellationToken).ConfigureAwait(false);
        try
        {
            await WaitForViewAsync(name, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await sendAsync(HttpMethod.Delete, $"view/{name}", null, CancellationToken.None).ConfigureAwait(false);
        }
    }

    private async Task WaitForViewAsync(string view, CancellationToken cancellationToken)
    {
        var query = new JsonObject { ["query"] = WaitingQuery, ["bindVars"] = new JsonObject { ["@view"] = view } };
        try
        {
            await sendAsync(HttpMethod.Post, "cursor", query, cancellationToken).ConfigureAwait(false);
        }
        catch (ArangoRequestException e) when (e.Response is { Status: 501 })
        {
            // The emulator stores views but cannot search them, so there is nothing to wait for.
        }
    }

    private async Task<List<string>> ListNamesAsync(string path, CancellationToken cancellationToken)
    {
        var response = await sendAsync(HttpMethod.Get, path, null, cancellationToken).ConfigureAwait(false);
        return [.. response["result"]!.AsArray().Select(item => $"{item!["name"]}")];
    }
}

/// <summary>An index of the type <c>inverted</c>.</summary>
internal sealed record InvertedIndex(string Collection, string Name);
