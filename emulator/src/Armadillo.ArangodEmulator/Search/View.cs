using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Cluster;

namespace Armadillo.ArangodEmulator.Search;

/// <summary>
/// A stored view. It refers to collections and indexes by their IDs, so it follows a renamed collection and forgets a dropped one.
/// </summary>
internal sealed record View(JsonObject Definition)
{
    public const string ArangoSearch = "arangosearch";
    public const string SearchAlias = "search-alias";

    private static readonly string[] _identity = ["globallyUniqueId", "id", "name", "type"];

    // The recorded orders of a response to a change, and to a request for the properties.
    private static readonly string[] _changeOrder =
    [
        .. _identity, "cleanupIntervalStep", "commitIntervalMsec", "consolidationIntervalMsec", "consolidationPolicy", "optimizeTopK",
        "primarySort", "primarySortCompression", "primarySortCache", "primaryKeyCache", "storedValues", "writebufferActive",
        "writebufferIdle", "writebufferSizeMax", "links", "indexes",
    ];

    private static readonly string[] _propertyOrder =
    [
        "writebufferSizeMax", "writebufferIdle", "id", "storedValues", "name", "type", "consolidationPolicy", "writebufferActive", "links",
        "commitIntervalMsec", "consolidationIntervalMsec", "optimizeTopK", "globallyUniqueId", "cleanupIntervalStep", "primarySort",
        "primarySortCompression", "primarySortCache", "primaryKeyCache",
    ];

    public string Id => Definition.TextAt("id") ?? "";

    public string Name => Definition.TextAt("name") ?? "";

    public bool IsAlias => Definition.TextAt("type") == SearchAlias;

    public JsonObject Links => Definition["links"] as JsonObject ?? [];

    public JsonArray Indexes => Definition["indexes"] as JsonArray ?? [];

    public JsonObject ToListEntry() => Select(_identity);

    public JsonObject ToSummary() => Select("type", "name", "id", "globallyUniqueId");

    public JsonObject ToChangeResponse() => Select(_changeOrder);

    public JsonObject ToProperties() => IsAlias ? Select("type", "name", "indexes", "id", "globallyUniqueId") : Select(_propertyOrder);

    /// <summary>Returns a copy with these attributes added or replaced.</summary>
    public View With(JsonObject attributes) => new(Definition.DeepClone().AsObject().Take(attributes, attributes.KeysAt()));

    private JsonObject Select(params string[] names) => new JsonObject().Take(Definition, names);
}
