using System.Text.Json;
using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Options;
using Armadillo.ArangodEmulator.Server;

namespace Armadillo.ArangodEmulator.Databases;

/// <summary>How a database is spread that is created without saying so.</summary>
internal static class DatabaseDefaults
{
    public const string OneShard = "single";

    /// <summary>In the order in which databases are described.</summary>
    public static JsonObject Of(OptionValues options) => new()
    {
        ["sharding"] = options.Flag("cluster.force-one-shard") ? OneShard : "",
        ["replicationFactor"] = options.DefaultReplicationFactor,
        ["writeConcern"] = options.Number("cluster.write-concern"),
        ["replicationVersion"] = options.Text(Product.ReplicationVersionOption),
    };

    /// <summary>The replication version that the options of a new database ask for; it must be text, other than the rest of them.</summary>
    /// <exception cref="DataError">400 and 10.</exception>
    public static string ReplicationVersion(JsonObject database, OptionValues options)
    {
        if (!database.TryGetPropertyValue("replicationVersion", out var wanted))
        {
            return options.Text(Product.ReplicationVersionOption);
        }

        if (wanted is not JsonValue value || !value.TryGetValue<string>(out var version))
        {
            throw Wrong($"must be a string, but is {TypeName(wanted)}");
        }

        return version switch
        {
            "1" => version,
            "2" when options.Table.Build.ReplicatedLogs => version,
            "2" => throw new DataError(400, 10, "Replication version 2 is disabled in this binary"),
            _ => throw Wrong($"must be \"1\" or \"2\", but is {version}"),
        };
    }

    private static DataError Wrong(string complaint) => new(400, 10, $"Error parsing replicationVersion: Replication version {complaint}");

    /// <summary>arangod's names for types of values.</summary>
    private static string TypeName(JsonNode? value) => value?.GetValueKind() switch
    {
        null or JsonValueKind.Null => "null",
        JsonValueKind.Array => "array",
        JsonValueKind.Object => "object",
        JsonValueKind.True or JsonValueKind.False => "bool",
        _ => value.AsValue().TryGetValue<long>(out var number) ? number is >= -6 and <= 9 ? "smallint" : number < 0 ? "int" : "uint" : "double",
    };
}
