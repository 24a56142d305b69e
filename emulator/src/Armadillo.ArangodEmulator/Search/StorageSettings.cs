using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Cluster;
using Armadillo.ArangodEmulator.Collections;

namespace Armadillo.ArangodEmulator.Search;

/// <summary>The settings that arangosearch views and inverted indexes share, with the recorded defaults.</summary>
internal static class StorageSettings
{
    /// <summary>Returns those that a view can change later.</summary>
    public static JsonObject ReadChangeable(JsonObject given)
    {
        var settings = Defaults.Fill("""{"cleanupIntervalStep":2,"commitIntervalMsec":1000,"consolidationIntervalMsec":5000}""", given);
        var policy = Defaults.MembersOf(given, "consolidationPolicy");
        var template = policy.TextAt("type") switch
        {
            null or "tier" => """{"type":"tier","segmentsBytesMax":8589934592,"maxSkewThreshold":0.4,"minDeletionRatio":0.5}""",
            "bytes_accum" => """{"type":"bytes_accum","threshold":0}""",
            _ => throw Defaults.Invalid("consolidationPolicy.type"),
        };
        settings["consolidationPolicy"] = Defaults.Fill(template, policy);
        return settings;
    }

    public static JsonObject Read(JsonObject given)
    {
        var settings = ReadChangeable(given);
        var others = Defaults.Fill(
            """{"optimizeTopK":[],"writebufferActive":0,"writebufferIdle":64,"writebufferSizeMax":33554432}""", given);
        settings["storedValues"] = new JsonArray([.. Defaults.ItemsOf(given, "storedValues").Select(ReadStoredValue)]);
        return settings.Take(others, others.KeysAt()).Take(given, "primaryKeyCache");
    }

    public static JsonArray ReadSort(JsonArray fields) => [.. fields.Select(ReadSortField)];

    private static JsonNode ReadSortField(JsonNode? field) => new JsonObject
    {
        ["field"] = field.TextAt("field") ?? throw Defaults.Invalid("primarySort"),
        ["asc"] = field.TextAt("direction")?.ToUpperInvariant() switch
        {
            null => CollectionProperties.Flag(field!.AsObject(), "asc", true),
            "ASC" => true,
            "DESC" => false,
            _ => throw Defaults.Invalid("primarySort"),
        },
    };

    private static JsonObject ReadStoredValue(JsonNode? value)
    {
        var given = value switch
        {
            JsonObject column => column,
            JsonArray fields => new JsonObject { ["fields"] = fields.DeepClone() },
            _ => new JsonObject { ["fields"] = new JsonArray(value.TextAt() ?? throw Defaults.Invalid("storedValues")) },
        };
        return Defaults.Fill("""{"fields":[],"compression":"lz4"}""", given).Take(given, "cache");
    }
}
