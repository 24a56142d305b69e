using System.Text.Json;
using System.Text.Json.Nodes;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Migrations;

/// <summary>The properties and indexes of a collection, from a file <c>NAME.structure.json</c>.</summary>
internal sealed class CollectionDefinition
{
    public const int DocumentType = 2;
    public const int EdgeType = 3;

    private static readonly string[] _generalProperties = ["keyOptions", "waitForSync", "cacheEnabled", "schema", "computedValues"];

    private static readonly string[] _shardProperties =
    [
        "numberOfShards", "shardKeys", "shardingStrategy", "distributeShardsLike", "smartJoinAttribute", "replicationFactor",
        "writeConcern",
    ];

    /// <summary>What a dump says about the server that has written it, and not about the collection's behavior.</summary>
    private static readonly string[] _storageAttributes =
    [
        "id", "cid", "planId", "globallyUniqueId", "objectId", "tempObjectId", "version", "deleted", "status", "statusString", "count",
        "shards", "shardsR2", "groupId", "avoidServers", "isSystem", "allowUserKeys", "minReplicationFactor", "minRevision",
        "syncByRevision", "usesRevisionsAsDocumentIds", "internalValidatorType", "isSmart", "isSmartChild", "isDisjoint", "doCompact",
        "indexBuckets", "isVolatile", "journalSize", "maximalSize", "path", "supportsRBAC",
    ];

    private static readonly string[] _persistentIndexAttributes =
    [
        "type", "name", "fields", "unique", "sparse", "deduplicate", "estimates", "cacheEnabled", "storedValues", "inBackground",
        "parallelism", "isNewlyCreated", "figures",
    ];

    /// <summary>What the other types of indexes take or report.</summary>
    private static readonly string[] _furtherIndexAttributes =
    [
        "expireAfter", "minLength", "geoJson", "legacyPolygons", "constraint", "ignoreNull", "bestIndexedLevel", "worstIndexedLevel",
        "maxNumCoverCells", "fieldValueTypes", "prefixFields", "params", "analyzer", "analyzerDefinitions", "features", "version",
        "includeAllFields", "trackListPositions", "searchField", "primarySort", "cache", "primaryKeyCache", "optimizeTopK",
        "cleanupIntervalStep", "commitIntervalMsec", "consolidationIntervalMsec", "consolidationPolicy", "writebufferActive",
        "writebufferIdle", "writebufferSizeMax", "collectionName", "error", "code",
    ];

    private static readonly string[] _knownProperties =
        ["name", "type", "indexes", .. _generalProperties, .. _shardProperties, .. _storageAttributes];

    private readonly JsonObject _properties;

    private CollectionDefinition(MigrationFile file, string location, JsonObject properties, bool isInDump)
    {
        File = file;
        Location = location;
        _properties = properties;
        IsDumped = isInDump || properties.ContainsKey("cid") || properties.ContainsKey("globallyUniqueId");
        Name = properties["name"]?.ToString() ?? file.Subject;
        Type = $"{properties["type"]}" switch
        {
            "" => null,
            "2" or "document" => DocumentType,
            "3" or "edge" => EdgeType,
            var other => throw new MigrationException($"{location}: the type is '{other}'. It must be document or edge, or 2 or 3."),
        };
    }

    public MigrationFile File { get; }

    public string Location { get; }

    public string Name { get; }

    /// <summary>Null when the file leaves it open.</summary>
    public int? Type { get; }

    /// <summary>Whether <c>arangodump</c> has written it, for servers that differ from those of the tests.</summary>
    public bool IsDumped { get; }

    public IReadOnlyList<Definition> Indexes { get; private set; } = [];

    /// <summary>Whether it only adds indexes, so that the collection may exist already.</summary>
    public bool HasOnlyIndexes => _properties.All(property => property.Key == "name");

    /// <summary>Whether its shards follow those of another collection, which must be created first.</summary>
    public bool HasPrototype => $"{_properties["distributeShardsLike"]}" is [not '_', ..];

    /// <summary>The number of documents that an old dump states; 0 when it states none.</summary>
    public long StatedCount => _properties["count"] is JsonValue value && value.TryGetValue<long>(out var count) ? count : 0;

    /// <summary>Reads the format of <c>arangodump</c>, or one object with the properties and the <c>indexes</c>.</summary>
    /// <exception cref="MigrationException">The file cannot be read.</exception>
    public static CollectionDefinition Read(MigrationFile file, bool isInDump)
    {
        if (DocumentReader.ReadDefinitions(file) is not [var (location, body)])
        {
            throw new MigrationException($"{file.Name} must contain one JSON object, with the collection's properties and its indexes.");
        }

        var properties = DumpFormat.Omit(body, "parameters", "indexes");
        var parameters = body["parameters"] as JsonObject ?? [];
        foreach (var (name, value) in DumpFormat.Omit(parameters, "indexes").ToList())
        {
            properties[name] = value?.DeepClone();
        }

        if (isInDump && properties["isSmart"]?.GetValueKind() == JsonValueKind.True)
        {
            throw new MigrationException(
                $"{location}: the collection belongs to a SmartGraph or an EnterpriseGraph, which cannot be loaded from a dump. "
                + "Define the graph in a file NAME.graph.json, and export the documents as JSON Lines.");
        }

        var definition = new CollectionDefinition(file, location, properties, isInDump);

        // Old dumps have the indexes among the parameters.
        var indexes = body["indexes"] is null or JsonArray { Count: 0 } ? parameters["indexes"] : body["indexes"];
        definition.Indexes = definition.ReadIndexes(indexes ?? new JsonArray());
        return definition;
    }

    /// <summary>Returns the misspelled names, which a server would ignore without a word.</summary>
    public IEnumerable<string> FindMistakes()
    {
        if (IsDumped)
        {
            yield break;
        }

        foreach (var name in ListUnknownProperties())
        {
            yield return $"'{name}' is no property of a collection. {Suggest(name, _knownProperties)}";
        }

        foreach (var index in Indexes.Select(index => index.Body))
        {
            var type = $"{index["type"]}";
            string[] known = [.. _persistentIndexAttributes, .. type == "persistent" ? [] : _furtherIndexAttributes];
            foreach (var name in index.Select(member => member.Key).Except(known))
            {
                yield return $"'{name}' is no attribute of an index of the type {type}. {Suggest(name, known)}";
            }
        }

        static string Suggest(string name, string[] known) => $"Write '{Spelling.FindNearest(name, known)}', or remove it.";
    }

    /// <summary>Returns what is no mistake, but may differ from what the user expects.</summary>
    public IEnumerable<string> FindSurprises()
    {
        if (IsDumped)
        {
            // A later version may write further properties.
            return ListUnknownProperties().Select(name => $"'{name}' was ignored, because it is no known property of a collection");
        }

        return Name.Equals(File.Subject, StringComparison.OrdinalIgnoreCase)
            ? []
            : [$"the collection is named {Name} as the attribute 'name' says, and not {File.Subject}"];
    }

    /// <summary>Returns the request that creates the collection.</summary>
    /// <param name="type">The type of the collection.</param>
    /// <param name="target">The servers, to which the sharding of a dump is adapted.</param>
    public Definition CreateRequest(int type, MigrationTarget target)
    {
        var body = new JsonObject { ["name"] = Name, ["type"] = type };
        foreach (var name in target.IsCluster ? [.. _generalProperties, .. _shardProperties] : _generalProperties)
        {
            if (_properties[name] is { } value && value is not JsonArray { Count: 0 } && value.ToString().Length > 0)
            {
                body[name] = value.DeepClone();
            }
        }

        (body["keyOptions"] as JsonObject)?.Remove("lastValue");
        if (IsDumped && target.IsCluster)
        {
            AdaptSharding(body, target);
        }

        return new Definition(Location, body);
    }

    private static void LimitCopies(JsonObject body, string property, int limit, Action<string> warn)
    {
        if (body[property] is JsonValue value && value.TryGetValue<int>(out var count) && count > limit)
        {
            body[property] = limit;
            warn($"{property} is {limit} instead of {count}, because the cluster has no more database servers");
        }
    }

    private IEnumerable<string> ListUnknownProperties() =>
        _properties.Where(property => property.Value is not null).Select(property => property.Key).Except(_knownProperties);

    private void AdaptSharding(JsonObject body, MigrationTarget target)
    {
        // Only the dump of a cluster lists shards. A single server writes a replication factor of 1, which nobody has chosen.
        if (HasPrototype || _properties["shards"] is JsonObject { Count: 0 })
        {
            body.Remove("replicationFactor");
            body.Remove("writeConcern");
        }

        if (HasPrototype)
        {
            body.Remove("numberOfShards");
        }
        else
        {
            // A OneShard database follows one of its system collections.
            body.Remove("distributeShardsLike");
        }

        // These say how a version before 3.4 has hashed the keys.
        if (HasPrototype || $"{body["shardingStrategy"]}".EndsWith("-compat", StringComparison.Ordinal))
        {
            body.Remove("shardingStrategy");
        }

        if (target.DbServerCount is { } limit)
        {
            LimitCopies(body, "replicationFactor", limit, text => target.Report(Remark.Warning($"{File.Name}: {text}")));
            LimitCopies(body, "writeConcern", limit, text => target.Report(Remark.Warning($"{File.Name}: {text}")));
        }
    }

    private List<Definition> ReadIndexes(JsonNode indexes)
    {
        if (indexes is not JsonArray items || items.Any(item => item is not JsonObject))
        {
            throw new MigrationException($"{Location}: 'indexes' must be an array of objects.");
        }

        var definitions = new List<Definition>();
        foreach (var item in items.OfType<JsonObject>())
        {
            var index = DumpFormat.Omit(item, "id", "objectId", "selectivityEstimate", "trainingState", "errorMessage");
            var type = $"{index["type"]}";

            // The server creates the first two by itself, and a view creates its links.
            if (type is "primary" or "edge" or "arangosearch")
            {
                continue;
            }

            // Old names, which 4.0 no longer accepts.
            index["type"] = type switch
            {
                "" or "hash" or "skiplist" => "persistent",
                "geo1" or "geo2" => "geo",
                _ => type,
            };
            definitions.Add(new Definition($"{File.Name}, the {index["type"]} index on {index["fields"]?.ToJsonString()}", index));
        }

        return definitions;
    }
}
