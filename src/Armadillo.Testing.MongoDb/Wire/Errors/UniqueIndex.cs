using MongoDB.Bson;
using MongoDB.Bson.IO;

namespace Armadillo.Testing.MongoDb.Wire;

/// <summary>Describes the violation of a unique index as the server does.</summary>
/// <param name="name">The name of the index.</param>
/// <param name="pattern">Its fields.</param>
internal sealed class UniqueIndex(string name, BsonDocument pattern)
{
    private static readonly JsonWriterSettings _json = new() { OutputMode = JsonOutputMode.Shell };

    /// <summary>Returns the fields of the error. A value of the key is null if the write does not contain it.</summary>
    public BsonDocument DescribeViolation(SentCommand command, int position)
    {
        var item = command.Items[position];
        var sources = command.Name == "insert" ? [item] : ListSourcesOfUpdate(item);
        var key = new BsonDocument();
        foreach (var path in pattern.Names)
        {
            key[path] = sources.Select(source => Find(source, path)).FirstOrDefault(value => value is not null) ?? BsonNull.Value;
        }

        var collection = $"{command.Database}.{command.Collection}";
        var values = string.Join(", ", key.Select(field => $"{field.Name}: {Format(field.Value)}"));
        return new BsonDocument
        {
            { "code", 11000 },
            { "errmsg", $"E11000 duplicate key error collection: {collection} index: {name} dup key: {{ {values} }}" },
            { "keyPattern", pattern },
            { "keyValue", key },
        };
    }

    private static BsonValue?[] ListSourcesOfUpdate(BsonDocument update)
    {
        var change = Find(update, "u") ?? Find(update, "update");
        return [Find(change, "$set"), Find(change, "$setOnInsert"), change, Find(update, "q") ?? Find(update, "query")];
    }

    private static BsonValue? Find(BsonValue? source, string path)
    {
        if (source is not BsonDocument document)
        {
            return null;
        }

        if (document.TryGetValue(path, out var value))
        {
            return value;
        }

        return path.Split('.', 2) is [var first, var rest] ? Find(document.GetValue(first, null), rest) : null;
    }

    private static string Format(BsonValue value) => value switch
    {
        BsonObjectId id => $"ObjectId('{id}')",
        BsonString text => $"\"{text.Value}\"",
        { IsNumeric: true } => value.ToString()!,
        _ => value.ToJson(_json),
    };
}
