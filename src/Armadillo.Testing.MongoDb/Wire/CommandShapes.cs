using Armadillo.Testing.Protocols;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Wire;

/// <summary>Writes a command without its values, for recordings.</summary>
internal static class CommandShapes
{
    private static readonly string[] _options = ["key", "projection", "fields", "sort", "skip", "limit"];

    public static string Write(string? name, List<BsonElement> parts) => Write(name, parts, showsDirections: false);

    /// <summary>Adds what SQL has in its list of columns, its ORDER BY and its LIMIT.</summary>
    public static string WriteDetailed(string? name, List<BsonElement> parts, BsonDocument command)
    {
        var options = _options.Where(command.Contains).Select(option => $"{option} {WriteOption(option, command[option])}");
        return string.Join(' ', options.Prepend(Write(name, parts, showsDirections: true)));
    }

    private static string Write(string? name, List<BsonElement> parts, bool showsDirections) =>
        string.Join(' ', parts.Select(part => WriteValue(part.Value, showsDirections)).Distinct().Prepend(name));

    private static string WriteOption(string option, BsonValue value) => (option, value) switch
    {
        ("sort", BsonDocument order) => WriteDocument(order, WriteDirection),
        ("key", BsonString field) => RequestNames.Generalize(field.Value),
        _ => WriteValue(value, showsDirections: true),
    };

    /// <summary>The length of an array is data.</summary>
    private static string WriteValue(BsonValue value, bool showsDirections) => value switch
    {
        BsonDocument document => WriteDocument(document, field => WriteField(field, showsDirections)),
        BsonArray array => $"[{string.Join(", ", array.Select(item => WriteValue(item, showsDirections)).Distinct())}]",
        _ => "?",
    };

    private static string WriteField(BsonElement field, bool showsDirections) =>
        showsDirections && field.Name == "$sort" ? WriteOption("sort", field.Value) : WriteValue(field.Value, showsDirections);

    private static string WriteDirection(BsonElement field) => field.Value switch
    {
        { IsNumeric: false } => "?",
        var number when number.ToDouble() < 0 => "-1",
        _ => "1",
    };

    /// <summary>The names of fields may be data.</summary>
    private static string WriteDocument(BsonDocument document, Func<BsonElement, string> writeValue)
    {
        var fields = document.Select(field => $"{RequestNames.Generalize(field.Name)}: {writeValue(field)}");
        return document.ElementCount == 0 ? "{}" : $"{{ {string.Join(", ", fields)} }}";
    }
}
