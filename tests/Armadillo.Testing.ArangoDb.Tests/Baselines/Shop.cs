using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Conformance;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.ArangoDb.Tests.Baselines;

/// <summary>A baseline with each kind of object, and a change for each.</summary>
internal static class Shop
{
    /// <summary>A name that breaks every URL and query into which it is pasted.</summary>
    public const string OddUser = "o'dd ?#%2F&user";

    private const string TakeTicket = "POST /_api/document/tickets {}";

    /// <summary>They need only what <see cref="SeedBasicsAsync"/> creates.</summary>
    public static IReadOnlyList<StateChange<ArangoTopology>> BasicChanges { get; } =
    [
        Fast("insert documents", """POST /_db/shop/_api/document/products [{"_key":"milk","sku":3},{"sku":4}]"""),
        Fast("update a document", """PATCH /_db/shop/_api/document/products/tea {"price":null,"tags":{"b":[1]}}"""),
        Fast("remove a document", "DELETE /_db/shop/_api/document/products/coffee"),
        Fast("truncate", "PUT /_db/shop/_api/collection/products/truncate"),
        Fast("change an edge", """PATCH /_db/shop/_api/document/likes/first {"_to":"products/tea"}"""),
        Fast(
            "swap unique values",
            """PATCH /_db/shop/_api/document/products/tea {"sku":9}""",
            """PATCH /_db/shop/_api/document/products/coffee {"sku":1}""",
            """PATCH /_db/shop/_api/document/products/tea {"sku":2}"""),
        Fast("create a collection", """POST /_api/collection {"name":"new"}""", """POST /_api/document/new {"a":1}"""),
        Fast("create a system collection", """POST /_api/collection {"name":"_own","isSystem":true}"""),
        Fast("drop a collection", "DELETE /_db/shop/_api/collection/products"),
        Fast("change properties", """PUT /_db/shop/_api/collection/products/properties {"waitForSync":true}"""),
        Fast("create an index", """POST /_db/shop/_api/index?collection=products {"type":"persistent","fields":["price"]}"""),
        new("drop an index and violate it", static async (arango, _, _) =>
        {
            var indexes = (await SendAsync(arango, "GET /_db/shop/_api/index?collection=products"))["indexes"]!.AsArray();
            await SendAsync(arango, $"DELETE /_db/shop/_api/index/{indexes.Single(index => $"{index!["name"]}" == "sku")!["id"]}");
            await SendAsync(arango, """POST /_db/shop/_api/document/products {"sku":1}""");
        })
        { IsFast = true },
        Fast("create a database", """POST /_api/database {"name":"other","users":[{"username":"owner"}]}"""),
        Fast(
            "create a graph",
            """POST /_db/shop/_api/gharial {"name":"new","edgeDefinitions":[{"collection":"knows","from":["people"],"to":["people"]}]}"""),
        Fast("create an analyzer", """POST /_db/shop/_api/analyzer {"name":"plain","type":"identity"}"""),
        Fast("create a user", $$"""POST /_api/user {"user":"{{OddUser}}"}"""),
        Fast("deactivate a user", """PATCH /_api/user/clerk {"active":false,"extra":{"shift":"late"}}"""),
        Fast("grant access", """PUT /_api/user/clerk/database/_system {"grant":"ro"}"""),
        Fast("restrict a collection", """PUT /_api/user/clerk/database/shop/likes {"grant":"none"}"""),
        Fast("revoke access", "DELETE /_api/user/clerk/database/shop/products"),
        new("leave a query running that locks a new collection", static (arango, random, _) => LeaveQueryAsync(arango, random.Next()))
        {
            IsFast = true,
        },
        new("leave a transaction open that locks a new collection", static async (arango, random, _) =>
        {
            var name = $"locked{random.Next()}";
            await SendAsync(arango, $$"""POST /_db/shop/_api/collection {"name":"{{name}}"}""");
            await SendAsync(arango, $$$"""POST /_db/shop/_api/transaction/begin {"collections":{"exclusive":["{{{name}}}"]}}""");
        })
        { IsFast = true },
    ];

    /// <summary>They need the whole baseline.</summary>
    public static IReadOnlyList<StateChange<ArangoTopology>> FurtherChanges { get; } =
    [
        new("use an autoincrement key", static async (arango, _, _) =>
        {
            // An earlier change of the same test may have taken keys, but no earlier test.
            var count = (await SendAsync(arango, "GET /_db/shop/_api/collection/numbered/count"))["count"]!.GetValue<int>();
            Assert.Equal($"{count + 1}", $"{(await SendAsync(arango, "POST /_db/shop/_api/document/numbered {}"))["_key"]}");
        })
        { IsFast = true },
        Fast(
            "create a view",
            """POST /_db/shop/_api/view {"name":"search","type":"arangosearch","links":{"products":{"includeAllFields":true}}}"""),
        Fast("create an inverted index", """POST /_db/shop/_api/index?collection=locks {"type":"inverted","fields":["a"]}"""),
        Fast("drop an inverted index", "DELETE /_db/shop/_api/index/events/words"),
        Fast("remove a document that predates its schema", "PUT /_db/shop/_api/collection/events/truncate"),
        Fast("remove a schema", """PUT /_db/shop/_api/collection/events/properties {"schema":null}"""),
        Fast("add a schema", """PUT /_db/shop/_api/collection/locks/properties {"schema":{"rule":{"required":["a"]}}}"""),
        Fast("remove the link of a view", """PATCH /_db/shop/_api/view/catalog/properties {"links":{"orders":null}}"""),
        Fast("use a padded key", """POST /_db/shop/_api/document/events {"at":1}"""),
        Fast("drop a collection with generated UUIDs", "DELETE /_db/shop/_api/collection/tokens"),
        Fast("change a password", """PATCH /_api/user/clerk {"passwd":"other"}"""),
        Fast("remove a user", "DELETE /_api/user/clerk"),
        Fast("add extra data to a user", """PATCH /_api/user/clerk {"extra":{"desk":1}}"""),
        Fast("grant a database whose level is inherited", """PUT /_api/user/clerk/database/archive {"grant":"none"}"""),
        Fast("drop a database with its grants", "DELETE /_api/user/clerk/database/shop", "DELETE /_api/database/shop"),
        Fast("replace a database", "DELETE /_api/database/archive", """POST /_api/database {"name":"archive"}"""),
        Fast("remove a graph", "DELETE /_db/shop/_api/gharial/taste"),
        Fast("add a new collection to a graph", """POST /_db/shop/_api/gharial/taste/vertex {"collection":"guests"}"""),
        Fast(
            "replace a graph and its collections",
            "DELETE /_db/archive/_api/gharial/history?dropCollections=true",
            """POST /_db/archive/_api/gharial {"name":"history","edgeDefinitions":[{"collection":"years","from":["a"],"to":["a"]}]}"""),
        Fast("change a view", """PATCH /_db/shop/_api/view/catalog/properties {"cleanupIntervalStep":7}"""),
        Fast("drop views", "DELETE /_db/shop/_api/view/catalog", "DELETE /_db/shop/_api/view/alias"),
        Fast("drop an analyzer", "DELETE /_db/shop/_api/analyzer/unused"),
        Fast(
            "replace an analyzer that a view and an index use",
            "DELETE /_db/shop/_api/analyzer/words?force=true",
            """POST /_db/shop/_api/analyzer {"name":"words","type":"identity"}"""),
        Fast(
            "replace an analyzer that another database uses",
            "DELETE /_api/analyzer/common?force=true",
            """POST /_api/analyzer {"name":"common","type":"segmentation","properties":{}}"""),
    ];

    public static IReadOnlyList<StateChange<ArangoTopology>> SlowChanges { get; } =
    [
        Change("use an autoincrement key after a seeded one", TakeTicket),
    ];

    /// <summary>Creates a database with documents, an index, a graph and a user.</summary>
    public static async Task SeedBasicsAsync(ArangoTopology arango)
    {
        string[] requests =
        [
            """POST /_api/database {"name":"shop"}""",
            """POST /_db/shop/_api/collection {"name":"products"}""",
            """POST /_db/shop/_api/collection {"name":"likes","type":3}""",
            """POST /_db/shop/_api/collection {"name":"orders","numberOfShards":3,"replicationFactor":2}""",
            """POST /_db/shop/_api/collection {"name":"locks","replicationFactor":2}""",
            """POST /_db/shop/_api/index?collection=products {"type":"persistent","fields":["sku"],"unique":true,"name":"sku"}""",
            """POST /_db/shop/_api/document/products [{"_key":"tea","sku":1,"price":2.5,"tags":{"a":"ü"}},{"_key":"coffee","sku":2}]""",
            """POST /_db/shop/_api/document/orders [{"_key":"1"},{"_key":"2"},{"_key":"3"},{"_key":"4"}]""",
            """POST /_db/shop/_api/document/likes {"_key":"first","_from":"orders/1","_to":"orders/2"}""",
            """POST /_db/shop/_api/gharial {"name":"taste","edgeDefinitions":[{"collection":"likes","from":["orders"],"to":["orders"]}]}""",
            """POST /_api/user {"user":"clerk","passwd":"secret","extra":{"shift":"early"}}""",
            """PUT /_api/user/clerk/database/shop {"grant":"rw"}""",
            """PUT /_api/user/clerk/database/shop/products {"grant":"ro"}""",
        ];
        await SendAllAsync(arango, requests);
    }

    public static async Task SeedAsync(ArangoTopology arango)
    {
        await SeedBasicsAsync(arango);
        string[] requests =
        [
            """POST /_db/shop/_api/collection {"name":"numbered","keyOptions":{"type":"autoincrement"}}""",
            """POST /_db/shop/_api/analyzer {"name":"words","type":"segmentation","properties":{}}""",
            """POST /_db/shop/_api/analyzer {"name":"unused","type":"identity"}""",
            """POST /_db/shop/_api/view {"name":"catalog","type":"arangosearch","links":{"orders":{"analyzers":["words"]}}}""",
            """POST /_db/shop/_api/collection {"name":"tokens","keyOptions":{"type":"uuid","allowUserKeys":false}}""",
            """POST /_db/shop/_api/collection {"name":"events","keyOptions":{"type":"padded","allowUserKeys":false}}""",
            """POST /_db/shop/_api/index?collection=events {"type":"inverted","name":"words","fields":["text"],"analyzer":"words"}""",
            """POST /_db/shop/_api/view {"name":"alias","type":"search-alias","indexes":[{"collection":"events","index":"words"}]}""",
            """POST /_db/shop/_api/view {"name":"generated","type":"arangosearch","links":{"tokens":{},"numbered":{}}}""",
            "POST /_db/shop/_api/document/tokens {}",
            "POST /_db/shop/_api/document/events {}",
            """PUT /_db/shop/_api/collection/events/properties {"schema":{"rule":{"required":["at"]}}}""",
            """POST /_api/analyzer {"name":"common","type":"identity"}""",
            """POST /_api/database {"name":"archive","options":{"sharding":"single","replicationFactor":2,"writeConcern":1}}""",
            """POST /_db/archive/_api/gharial {"name":"history","orphanCollections":["years"],"options":{"replicationFactor":2}}""",
            """POST /_db/archive/_api/view {"name":"old","type":"arangosearch","links":{"years":{"analyzers":["_system::common"]}}}""",
            """PUT /_api/user/clerk/database/archive/years {"grant":"ro"}""",
        ];
        await SendAllAsync(arango, requests);
        await SeedTicketsAsync(arango);
    }

    public static async Task SendAllAsync(ArangoTopology arango, params string[] requests)
    {
        foreach (var request in requests)
        {
            await SendAsync(arango, request);
        }
    }

    /// <summary>Starts a query that writes to a new collection after a minute.</summary>
    public static async Task LeaveQueryAsync(ArangoTopology arango, int number)
    {
        var server = arango.Servers.First(server => server.Role is ArangoRole.SingleServer or ArangoRole.Coordinator);
        await SendAsync(server, $$"""POST /_api/collection {"name":"late{{number}}"}""");
        var query = $"LET pause = SLEEP(60) INSERT {{ pause }} INTO late{number} OPTIONS {{ exclusive: true }}";
        var headers = new Dictionary<string, string> { ["x-arango-async"] = "true" };
        Assert.Equal(202, (await server.SendAsync(HttpMethod.Post, "/_api/cursor", new JsonObject { ["query"] = query }, headers)).Status);
        await arango.Topology.WaitForAsync(
            "the query is running",
            _ => SendAsync(server, "GET /_api/query/current"),
            queries => queries.AsArray().Any(running => $"{running!["query"]}" == query));
    }

    /// <summary>Sends a request of the form <c>METHOD PATH BODY</c>, which must succeed.</summary>
    public static Task<JsonNode> SendAsync(ArangoTopology arango, string request) =>
        SendAsync(arango.Servers.First(server => server.Role is ArangoRole.SingleServer or ArangoRole.Coordinator), request);

    /// <inheritdoc cref="SendAsync(ArangoTopology, string)"/>
    public static async Task<JsonNode> SendAsync(ArangoServer server, string request)
    {
        var parts = request.Split(' ', 3);
        var response = await server.SendAsync(new HttpMethod(parts[0]), parts[1], parts.Length > 2 ? JsonNode.Parse(parts[2]) : null);
        Assert.True(response.IsSuccess, $"{request}: {response}");
        return response.Json!;
    }

    /// <summary>Only the slow path restores the key generator of this collection.</summary>
    private static async Task SeedTicketsAsync(ArangoTopology arango)
    {
        await SendAsync(arango, """POST /_api/collection {"name":"tickets","keyOptions":{"type":"autoincrement"}}""");
        await SendAsync(arango, TakeTicket);
    }

    private static StateChange<ArangoTopology> Fast(string name, params string[] requests) => Change(name, requests) with { IsFast = true };

    private static StateChange<ArangoTopology> Change(string name, params string[] requests) =>
        new(name, (arango, _, _) => SendAllAsync(arango, requests));

    internal class OnSingleServer : SingleServerFixture
    {
        public ArangoTopology Running => GetServer<ArangoTopology>();

        protected override SingleServerSpec Configure(SingleServerSpec spec) => spec with { Arangod = Lab.TestedArangod };

        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(o => o.VerifyReset = true);

        protected override Task OnStartedAsync(CancellationToken cancellationToken) => SeedAsync(Running);
    }

    internal class BasicsOnSingleServer : OnSingleServer
    {
        protected override Task OnStartedAsync(CancellationToken cancellationToken) => SeedBasicsAsync(Running);
    }

    internal class BasicsOnCluster : OnCluster
    {
        protected override Task OnStartedAsync(CancellationToken cancellationToken) => SeedBasicsAsync(Cluster);
    }

    /// <summary>Has only the orders, the tickets and the clerk, and no dump after each reset, for tests with another subject.</summary>
    internal class Small : SingleServerFixture
    {
        public ArangoTopology Running => GetServer<ArangoTopology>();

        protected override SingleServerSpec Configure(SingleServerSpec spec) => spec with { Arangod = Lab.TestedArangod };

        protected override async Task OnStartedAsync(CancellationToken cancellationToken)
        {
            await SendAsync(Running, """POST /_api/database {"name":"shop","users":[{"username":"clerk"}]}""");
            await SendAsync(Running, """POST /_db/shop/_api/collection {"name":"orders"}""");
            await SendAsync(Running, """POST /_db/shop/_api/document/orders [{"_key":"1"},{"_key":"2"}]""");
            await SeedTicketsAsync(Running);
        }
    }

    /// <summary>Without FastFailover, with which a busy machine can fail a server in the middle of a reset.</summary>
    internal class OnCluster : ClusterFixture
    {
        protected override ClusterSpec Configure(ClusterSpec spec) =>
            spec with { Arangod = Lab.TestedArangod, Agents = 1 };

        protected override void ConfigureServices(IServiceCollection services) => services
            .Configure<TestOptions>(options => options.VerifyReset = true)
            .Configure<ArmadilloOptions>(options => options.TimeoutMultiplier = 3);

        protected override Task OnStartedAsync(CancellationToken cancellationToken) => SeedAsync(Cluster);
    }
}
