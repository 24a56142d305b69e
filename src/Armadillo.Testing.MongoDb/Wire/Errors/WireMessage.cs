using System.Buffers.Binary;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Wire;

/// <summary>Converts between a whole OP_MSG and its document.</summary>
internal static class WireMessage
{
    private const int MessageCode = 2013;

    /// <summary>The length of the header and the flags.</summary>
    private const int SectionsOffset = 20;

    public static bool IsComplete(ReadOnlySpan<byte> message) =>
        message.Length > SectionsOffset && message.Length >= BinaryPrimitives.ReadInt32LittleEndian(message);

    /// <returns>Null for a message that is incomplete or damaged.</returns>
    public static BsonDocument? Read(ReadOnlySpan<byte> message) =>
        IsComplete(message) ? CommandSections.Read(message[SectionsOffset..], maxDocuments: int.MaxValue) : null;

    public static byte[] Write(BsonDocument body, int id, int responseTo)
    {
        byte[] message = [.. new byte[SectionsOffset], 0, .. body.ToBson()];
        BinaryPrimitives.WriteInt32LittleEndian(message, message.Length);
        BinaryPrimitives.WriteInt32LittleEndian(message.AsSpan(4), id);
        BinaryPrimitives.WriteInt32LittleEndian(message.AsSpan(8), responseTo);
        BinaryPrimitives.WriteInt32LittleEndian(message.AsSpan(12), MessageCode);
        return message;
    }
}
