using Armadillo.Testing.Protocols;
using MongoDB.Bson;
using MongoDB.Bson.IO;

namespace Armadillo.Testing.MongoDb.Wire;

/// <summary>The filters, updates and documents of a command, for reports and to tell its place in an application.</summary>
internal sealed class CommandText
{
    private const int MaxLength = 1000;
    private const int MaxDocuments = 3;

    private static readonly string[] _fields = ["filter", "query", "q", "update", "u", "pipeline"];
    private static readonly string[] _statementLists = ["updates", "deletes"];
    private static readonly JsonWriterSettings _json = new() { OutputMode = JsonOutputMode.Shell };

    private readonly List<BsonValue> _parts = [];

    /// <summary>For example <c>{ "_id" : 1 } { "$inc" : { "balance" : 10 } }</c>.</summary>
    public string Text => RequestNames.Cut(string.Join(' ', _parts.Select(part => part.ToJson(_json))), MaxLength);

    /// <summary>The same with types in place of values.</summary>
    public string Shape => RequestNames.Cut(string.Join(' ', _parts.Select(GetShape).Distinct()), MaxLength);

    /// <summary>Reads the sections of a complete OP_MSG. A damaged one gives no text.</summary>
    public static CommandText Read(ReadOnlySpan<byte> sections)
    {
        var text = new CommandText();
        if (!sections.IsEmpty && CommandSections.Read(sections, MaxDocuments) is { } command)
        {
            text.AddCommand(command);
        }

        return text;
    }

    /// <summary>Returns those fields of a command, or of one of its statements, that are its filter, its change or its pipeline.</summary>
    public static IEnumerable<BsonElement> ListParts(IEnumerable<BsonElement> fields) =>
        fields.Where(field => _fields.Contains(field.Name));

    private static string GetShape(BsonValue value) => value switch
    {
        BsonDocument document =>
            $"{{{string.Join(',', document.Select(field => $"{RequestNames.Generalize(field.Name)}:{GetShape(field.Value)}"))}}}",
        BsonArray array => $"[{string.Join(',', array.Select(GetShape).Distinct())}]",
        { IsNumeric: true } => "Number",
        _ => value.BsonType.ToString(),
    };

    private void AddCommand(BsonDocument command)
    {
        AddFields(command.Skip(1));
        foreach (var list in command.Where(field => field.Value.IsBsonArray))
        {
            foreach (var document in list.Value.AsBsonArray.OfType<BsonDocument>().Take(MaxDocuments))
            {
                AddItem(list.Name, document);
            }
        }
    }

    private void AddItem(string list, BsonDocument item)
    {
        if (list == "documents")
        {
            _parts.Add(item);
        }
        else if (_statementLists.Contains(list))
        {
            AddFields(item);
        }
    }

    private void AddFields(IEnumerable<BsonElement> fields) => _parts.AddRange(ListParts(fields).Select(field => field.Value));
}
