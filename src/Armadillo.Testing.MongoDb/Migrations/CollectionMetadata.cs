using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Migrations;

/// <summary>The options and indexes of a collection or view, as <c>mongodump</c> or a person has written them.</summary>
internal sealed class CollectionMetadata
{
    private static readonly string[] _knownFields = ["options", "indexes", "collectionName", "uuid", "type"];

    private readonly BsonDocument _content;

    private CollectionMetadata(BsonDocument content) => _content = content;

    public string? StatedName => (_content.GetValue("collectionName", null) as BsonString)?.Value;

    /// <summary>The fields of the command <c>create</c>. Old dumps have its name among them.</summary>
    public BsonDocument Options => new(_content.GetValue("options", new BsonDocument()).AsBsonDocument.Where(one => one.Name != "create"));

    /// <summary>The indexes that <c>create</c> does not bring.</summary>
    public List<BsonDocument> Indexes => [.. _content.GetValue("indexes", new BsonArray()).AsBsonArray.Cast<BsonDocument>()
        .Where(index => index.GetValue("name", "") != "_id_" && !index.Contains("clustered")).Select(Complete)];

    public static CollectionMetadata Read(MigrationFile file)
    {
        if (new JsonDocuments(file).Read().Take(2).ToList() is not [var text])
        {
            throw new MigrationException($"{file.Name} must have one document, with the fields options and indexes.");
        }

        var content = text.Parse();
        if (content.Names.Except(_knownFields).FirstOrDefault() is { } unknown)
        {
            throw file.Fail(text.Position, $"the field '{unknown}' is unknown. Write options or indexes.");
        }

        var hasIndexes = content.GetValue("indexes", new BsonArray()) is BsonArray indexes && indexes.All(HasKey);
        return hasIndexes && content.GetValue("options", new BsonDocument()).IsBsonDocument
            ? new CollectionMetadata(content)
            : throw file.Fail(text.Position, """expected { "options": { … }, "indexes": [{ "key": { "email": 1 }, … }] }.""");
    }

    private static bool HasKey(BsonValue index) => index is BsonDocument fields && fields.GetValue("key", null) is BsonDocument;

    private BsonDocument Complete(BsonDocument index)
    {
        var complete = new BsonDocument(index.Where(field => field.Name is not ("v" or "ns")));
        if (!index.Contains("name"))
        {
            complete["name"] = string.Join('_', index["key"].AsBsonDocument.Select(field => $"{field.Name}_{field.Value}"));
        }

        // The server lists no collation for an index with the simple one, whereas a new index inherits that of its collection.
        var isDumped = index.Contains("v");
        if (isDumped && Options.Contains("collation"))
        {
            complete["collation"] = index.GetValue("collation", new BsonDocument("locale", "simple"));
        }

        return complete;
    }
}
