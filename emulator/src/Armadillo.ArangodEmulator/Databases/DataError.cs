using System.Text.Json.Nodes;

namespace Armadillo.ArangodEmulator.Databases;

/// <summary>A request that the database refuses: HTTP status, error number and text of arangod.</summary>
internal sealed class DataError(int status, int number, string message) : Exception(message)
{
    /// <summary>The number of what the emulator refuses.</summary>
    public const int NotImplemented = 9;

    public int Status { get; } = status;

    public int Number { get; } = number;

    /// <summary>The document as it is, for a conflict.</summary>
    public (string Id, string Key, string Revision)? Present { get; init; }

    public static DataError NoDocument() => new(404, 1202, "document not found");

    public static DataError NoCollection() => new(404, 1203, "collection or view not found");

    public static DataError InvalidDocumentType() => new(400, 1227, "invalid document type");

    public static DataError BadParameter(string message) => new(400, 10, message);

    public static DataError DuplicateName() => new(409, 1207, "duplicate name");

    public static DataError NoObject() => new(400, 600, "invalid JSON object");

    /// <summary>The shard has another leader, or none at the moment.</summary>
    public static DataError NotLeader() => new(503, 1496, "not a leader");

    public static DataError NoBackend() =>
        new(503, 1478, "A cluster backend which was required for the operation could not be reached");

    public static DataError ClusterTimeout() => new(500, 1457, "timeout in cluster operation");

    /// <summary>Part of arangod, but not of the emulator.</summary>
    public static DataError NotEmulated(string what) => new(501, NotImplemented, $"{Server.Product.EmulatorName} does not emulate {what}");

    /// <summary>The form in which the error stands in the answer to an array.</summary>
    /// <param name="namesDocument">Only for a coordinator, because drivers take an element with an ID for a success.</param>
    public JsonObject ToElement(bool namesDocument)
    {
        var element = new JsonObject { ["error"] = true, ["errorNum"] = Number, ["errorMessage"] = Message };
        if (namesDocument)
        {
            AddPresent(element);
        }

        return element;
    }

    public void AddPresent(JsonObject body)
    {
        if (Present is var (id, key, revision))
        {
            body["_id"] = id;
            body["_key"] = key;
            body["_rev"] = revision;
        }
    }
}
