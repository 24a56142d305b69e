using Armadillo.Testing.MongoDb.Protocol;

namespace Armadillo.Testing.MongoDb.Wire;

/// <summary>Names the objects that commands declare, so that the reset can ask who has declared them.</summary>
internal static class DeclaredObjects
{
    /// <summary>Names a collection or a view.</summary>
    public static string Collection(CollectionName collection) => $"collection {collection}";

    public static string Index(CollectionName collection, string name) => $"index {name} of {collection}";

    public static string Validator(CollectionName collection) => $"validator of {collection}";

    /// <summary>Names a command that may declare something; null for any other.</summary>
    public static string? NameRequest(object? command, object? database, object? collection) =>
        command is "create" or "collMod" or "createIndexes" ? $"{command} {database}.{collection}" : null;

    /// <summary>Names the same command by the tags of the driver's activity.</summary>
    public static string? NameRequest(IEnumerable<KeyValuePair<string, object?>> tags)
    {
        return NameRequest(Find("db.command.name"), Find("db.namespace"), Find("db.collection.name"));

        object? Find(string name) => tags.FirstOrDefault(tag => tag.Key == name).Value;
    }

    public static IReadOnlyList<string> Read(string command, CollectionName collection, OrderedDictionary<string, object> fields)
    {
        if (command == "create")
        {
            return fields.ContainsKey("validator") ? [Collection(collection), Validator(collection)] : [Collection(collection)];
        }

        if (command == "collMod" && fields.ContainsKey("validator"))
        {
            return [Validator(collection)];
        }

        if (command == "createIndexes" && fields.GetValueOrDefault("indexes") is byte[] indexes)
        {
            var names = BsonFields.Read(indexes).Values.OfType<byte[]>().Select(index => BsonFields.Read(index).GetValueOrDefault("name"));
            return [.. names.OfType<string>().Select(name => Index(collection, name))];
        }

        return [];
    }
}
