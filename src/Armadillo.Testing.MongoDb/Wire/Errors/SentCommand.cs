using System.Buffers.Binary;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Wire;

/// <summary>A whole command of a client, at which an error may be injected.</summary>
/// <param name="Id">The number of its request.</param>
/// <param name="Body">The command, with its sequences of documents as arrays.</param>
internal sealed record SentCommand(int Id, BsonDocument Body)
{
    private static readonly string[] _apiFields = ["apiVersion", "apiStrict", "apiDeprecationErrors"];
    private static readonly string[] _transactionFields = ["lsid", "txnNumber", "autocommit"];

    public string Name => Body.GetElement(0).Name;

    public string Collection => $"{Body[0]}";

    public string Database => $"{Body.GetValue("$db", "")}";

    public bool IsInTransaction => Body.Contains("autocommit");

    /// <summary>Whether the server runs the rest of the batch after a write error.</summary>
    public bool ContinuesAfterError => !IsInTransaction && !Body.GetValue("ordered", true).ToBoolean();

    /// <summary>The documents of an insert, the statements of an update, or else the command itself.</summary>
    public IReadOnlyList<BsonDocument> Items { get; } = Body.GetValue("documents", Body.GetValue("updates", null)) is BsonArray items
        ? [.. items.OfType<BsonDocument>()]
        : [Body];

    /// <returns>Null for a message that is incomplete or damaged.</returns>
    public static SentCommand? Read(ReadOnlySpan<byte> message) => WireMessage.Read(message) is { ElementCount: > 0 } body
        ? new SentCommand(BinaryPrimitives.ReadInt32LittleEndian(message[sizeof(int)..]), body)
        : null;

    public SentCommand Copy() => new(Id, Body.DeepClone().AsBsonDocument);

    /// <summary>Creates another command for the same connection, outside of the session.</summary>
    public BsonDocument CreateCommand(string name, BsonValue value, string database) =>
        new BsonDocument { { name, value }, { "$db", database } }.AddRange(Body.Where(field => _apiFields.Contains(field.Name)));

    /// <summary>Creates the command that aborts its transaction, without a wait for other members.</summary>
    public BsonDocument CreateAbort() => CreateCommand("abortTransaction", 1, "admin")
        .AddRange(Body.Where(field => _transactionFields.Contains(field.Name)))
        .Add("writeConcern", new BsonDocument("w", 1));
}
