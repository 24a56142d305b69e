using System.Buffers.Binary;

namespace Armadillo.Testing.MongoDb.Migrations;

/// <summary>Cuts a stream of BSON into its documents, which stay bytes.</summary>
internal static class BsonDocuments
{
    /// <summary>The server's limit for a document.</summary>
    public const int MaxLength = 16 * 1024 * 1024;

    private const int MinLength = 5;

    /// <summary>It stands in place of a length at the end of each part of an archive.</summary>
    private const int Terminator = -1;

    public static IEnumerable<BsonBytes> Read(MigrationFile file)
    {
        using var stream = file.OpenWhole();
        foreach (var document in Read(file, stream))
        {
            yield return document;
        }
    }

    /// <summary>Reads up to the end of a BSON file, or of the current part of an archive.</summary>
    public static IEnumerable<BsonBytes> Read(MigrationFile file, Stream stream)
    {
        var prefix = new byte[sizeof(int)];
        var offset = 0L;
        for (var number = 1L; stream.ReadAtLeast(prefix, prefix.Length, throwOnEndOfStream: false) is > 0 and var count; number++)
        {
            var length = count == prefix.Length ? BinaryPrimitives.ReadInt32LittleEndian(prefix) : 0;
            if (length == Terminator && file.Kind == FileKind.Archive)
            {
                yield break;
            }

            var isPossible = length is >= MinLength and <= MaxLength;
            var document = new BsonBytes(number, offset, new byte[isPossible ? length : prefix.Length]);
            prefix.CopyTo(document.Bytes, 0);
            var rest = document.Bytes.AsSpan(prefix.Length);
            var isComplete = isPossible && stream.ReadAtLeast(rest, rest.Length, throwOnEndOfStream: false) == rest.Length;
            yield return isComplete ? document : throw file.Fail(document.Position, "it is cut off, or is not BSON.");
            offset += length;
        }
    }

    public sealed record BsonBytes(long Number, long Offset, byte[] Bytes) : IFileDocument
    {
        public string Position => $"document {Number} at byte {Offset}";

        public int Length => Bytes.Length;

        public byte[] ToBson() => Bytes;
    }
}
