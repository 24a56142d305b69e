using System.Buffers.Binary;
using System.Text;
using MongoDB.Bson;
using MongoDB.Bson.Serialization;

namespace Armadillo.Testing.MongoDb.Wire;

/// <summary>Puts the sections of a complete OP_MSG together to its command.</summary>
internal static class CommandSections
{
    /// <summary>Returns the command, with each sequence of documents as an array; null for a damaged one.</summary>
    /// <param name="sections">The message after its flags.</param>
    /// <param name="maxDocuments">The number of documents that are read of each sequence.</param>
    public static BsonDocument? Read(ReadOnlySpan<byte> sections, int maxDocuments)
    {
        var command = new BsonDocument();
        var sequences = new List<BsonElement>();
        try
        {
            while (sections.Length > sizeof(int))
            {
                var section = sections.Slice(1, BinaryPrimitives.ReadInt32LittleEndian(sections[1..]));
                if (sections[0] == 0)
                {
                    command = Parse(section);
                }
                else
                {
                    sequences.Add(ReadSequence(section[sizeof(int)..], maxDocuments));
                }

                sections = sections[(1 + section.Length)..];
            }

            return command.AddRange(sequences);
        }
        catch (Exception e) when (e is FormatException or ArgumentException or InvalidOperationException or IOException)
        {
            // The server may accept what the library refuses, such as a repeated field.
            return null;
        }
    }

    private static BsonDocument Parse(ReadOnlySpan<byte> document) => BsonSerializer.Deserialize<BsonDocument>(document.ToArray());

    private static BsonElement ReadSequence(ReadOnlySpan<byte> sequence, int maxDocuments)
    {
        var nameEnd = sequence.IndexOf((byte)0);
        var rest = sequence[(nameEnd + 1)..];
        var documents = new BsonArray();
        while (documents.Count < maxDocuments && !rest.IsEmpty)
        {
            var length = BinaryPrimitives.ReadInt32LittleEndian(rest);
            documents.Add(Parse(rest[..length]));
            rest = rest[length..];
        }

        return new BsonElement(Encoding.UTF8.GetString(sequence[..nameEnd]), documents);
    }
}
