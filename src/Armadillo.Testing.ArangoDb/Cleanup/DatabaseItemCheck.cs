using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Data;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.ArangoDb.Topologies;

namespace Armadillo.Testing.ArangoDb.Cleanup;

/// <summary>Finds one kind of item in every database, as <c>database/item</c>.</summary>
/// <param name="kind">Name of the kind, for example <c>view</c>.</param>
/// <param name="path">Where a database lists the items. An item is removed at the same path with its name appended.</param>
/// <param name="parseItems">Gets the response and the name of a database, and returns the items that a test may have created.</param>
/// <param name="listQueryString">Query string of the request that lists the items.</param>
/// <param name="removeQueryString">Query string of the request that removes an item.</param>
internal sealed class DatabaseItemCheck(
    string kind, string path, Func<JsonNode, string, IEnumerable<string>> parseItems, string listQueryString = "", string removeQueryString = "")
{
    /// <summary>All kinds, in the order in which leftovers must be removed: what refers to others comes first.</summary>
    public static IReadOnlyList<DatabaseItemCheck> All { get; } =
    [
        new("transaction", "/_api/transaction", ParseTransactions) { IsListedEverywhere = true, IsKeptByCoordinators = true },
        new("task", "/_api/tasks", ParseTasks) { IsCoveredByReset = false },
        new("graph", "/_api/gharial", ParseGraphs),
        new("view", "/_api/view", static (answer, _) => ParseNames(answer)),
        new("collection", "/_api/collection", static (answer, _) => ParseNames(answer), listQueryString: "?excludeSystem=true"),
        new("analyzer", "/_api/analyzer", ParseAnalyzers, removeQueryString: "?force=true"),
    ];

    public string Kind => kind;

    /// <summary>Whether the reset handles this kind, if it is turned on.</summary>
    public bool IsCoveredByReset { get; private init; } = true;

    /// <summary>Whether the superuser gets the items of all databases in each one, without a word about where they belong.</summary>
    private bool IsListedEverywhere { get; init; }

    /// <summary>Whether each coordinator has items of its own, and is asked only for those.</summary>
    private bool IsKeptByCoordinators { get; init; }

    public async Task<IReadOnlyCollection<string>> ListAsync(ArangoTopology topology, CancellationToken cancellationToken)
    {
        var names = await topology.DatabaseNames.GetAsync(cancellationToken).ConfigureAwait(false);
        var itemsByDatabase = await Task.WhenAll(names.Select(name => ListAsync(topology, name, cancellationToken))).ConfigureAwait(false);
        var items = itemsByDatabase.SelectMany(i => i);
        return [.. IsListedEverywhere ? ListEachOnce(items) : items];
    }

    public async Task RemoveAsync(ArangoTopology topology, string item, CancellationToken cancellationToken)
    {
        if (item.Split('/', 2) is not [var listedDatabase, var name])
        {
            throw new ArgumentException($"'{item}' is not of the form database/{kind}.", nameof(item));
        }

        // Only its own database removes it; the others respond with 404.
        var databases = IsListedEverywhere
            ? await topology.DatabaseNames.GetAsync(cancellationToken).ConfigureAwait(false)
            : [listedDatabase];
        foreach (var database in databases)
        {
            var itemPath = ApiRoute.Database(database) + ApiRoute.Of(path, name) + removeQueryString;
            await DataRequests.DeleteAsync(topology, itemPath, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Keeps an item that several databases list under <c>_system</c>, which exists before and after every test.</summary>
    internal static IEnumerable<string> ListEachOnce(IEnumerable<string> items) => items
        .OrderBy(item => !item.StartsWith("_system/", StringComparison.Ordinal))
        .DistinctBy(item => item.Split('/', 2)[1], StringComparer.Ordinal);

    /// <summary>The open stream transactions; they hold locks.</summary>
    internal static IEnumerable<string> ParseTransactions(JsonNode response, string database) =>
        DataRequests.GetItems(response, "transactions").Where(t => $"{t["state"]}" == "running").Select(t => $"{t["id"]}");

    /// <summary>The JavaScript tasks. Every database lists the tasks of all databases.</summary>
    internal static IEnumerable<string> ParseTasks(JsonNode response, string database) =>
        (response as JsonArray ?? []).OfType<JsonObject>()
            .Where(t => $"{t["database"] ?? database}" == database && !IsFoxxQueueManager(t))
            .Select(t => $"{t["id"]}");

    /// <summary>The definitions of named graphs; their collections are found as collections.</summary>
    internal static IEnumerable<string> ParseGraphs(JsonNode response, string database) => DataRequests.GetItems(response, "graphs").Select(g => $"{g["name"] ?? g["_key"]}");

    /// <summary>The analyzers of the database itself. Built-in ones have bare names, those of <c>_system</c> are listed everywhere.</summary>
    internal static IEnumerable<string> ParseAnalyzers(JsonNode response, string database) =>
        ParseNames(response).Where(name => name.StartsWith($"{database}::", StringComparison.Ordinal)).Select(name => name[(database.Length + 2)..]);

    internal static IEnumerable<string> ParseNames(JsonNode response) => DataRequests.GetItems(response, "result").Select(item => $"{item["name"]}");

    /// <summary>The server's own task. Older versions give it a new id at each start.</summary>
    private static bool IsFoxxQueueManager(JsonObject task) =>
        $"{task["id"]}" == "foxx-queue-manager" || $"{task["command"]}".Contains("foxx/queues/manager", StringComparison.Ordinal);

    private async Task<IEnumerable<string>> ListAsync(ArangoTopology topology, string database, CancellationToken cancellationToken)
    {
        if (DataRequests.FindServer(topology) is not { } first)
        {
            return [];
        }

        var servers = IsKeptByCoordinators ? OpenTransactions.ListOwners(topology, first) : [first];
        var query = IsKeptByCoordinators ? OpenTransactions.GetListQuery(first) : listQueryString;
        var listPath = ApiRoute.Database(database) + path + query;
        var responses = await Task.WhenAll(servers.Select(server => DataRequests.GetAsync(server, listPath, cancellationToken)))
            .ConfigureAwait(false);
        return responses.OfType<JsonNode>().SelectMany(response => parseItems(response, database)).Select(item => $"{database}/{item}");
    }
}
