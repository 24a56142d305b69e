using System.Buffers.Binary;
using Armadillo.Testing.Protocols;
using MongoDB.Bson;
using MongoDB.Bson.IO;
using MongoDB.Bson.Serialization;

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
        try
        {
            while (sections.Length > sizeof(int))
            {
                var section = sections.Slice(1, BinaryPrimitives.ReadInt32LittleEndian(sections[1..]));
                if (sections[0] == 0)
                {
                    text.AddCommand(Parse(section));
                }
                else
                {
                    text.AddSequence(section[sizeof(int)..]);
                }

                sections = sections[(1 + section.Length)..];
            }
        }
        catch (Exception e) when (e is FormatException or ArgumentException or InvalidOperationException or IOException)
        {
            // The server may accept what the library refuses, such as a repeated field.
            text._parts.Clear();
        }

        return text;
    }

    private static BsonDocument Parse(ReadOnlySpan<byte> document) => BsonSerializer.Deserialize<BsonDocument>(document.ToArray());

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

    private void AddSequence(ReadOnlySpan<byte> sequence)
    {
        var nameEnd = sequence.IndexOf((byte)0);
        var name = System.Text.Encoding.UTF8.GetString(sequence[..nameEnd]);
        var documents = sequence[(nameEnd + 1)..];
        for (var count = 0; count < MaxDocuments && !documents.IsEmpty; count++)
        {
            var length = BinaryPrimitives.ReadInt32LittleEndian(documents);
            AddItem(name, Parse(documents[..length]));
            documents = documents[length..];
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

    private void AddFields(IEnumerable<BsonElement> fields) =>
        _parts.AddRange(fields.Where(field => _fields.Contains(field.Name)).Select(field => field.Value));
}
