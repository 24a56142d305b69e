using System.Runtime.InteropServices;

namespace Armadillo.Testing.MongoDb.Wire;

/// <summary>Counts the documents of a cursor, or the values of a <c>distinct</c>, as a response of any size passes.</summary>
/// <param name="bodyStart">The position of the BSON document in the message.</param>
internal sealed class DocumentCounter(int bodyStart)
{
    private const int MaxHeadLength = 256;
    private const byte DocumentType = 0x03;
    private const byte ArrayType = 0x04;

    /// <summary>The type and the name of the current field, and as much of its value as tells its length.</summary>
    private readonly List<byte> _head = [];
    private int _bytesToSkip = bodyStart + sizeof(int);

    /// <summary>Null before the array.</summary>
    private long? _count;
    private bool _isDone;

    /// <summary>Null unless such an array was read to its end.</summary>
    public long? Count { get; private set; }

    public void Append(ReadOnlySpan<byte> data)
    {
        while (!_isDone && _bytesToSkip < data.Length)
        {
            _head.Add(data[_bytesToSkip]);
            data = data[(_bytesToSkip + 1)..];
            _bytesToSkip = 0;
            ReadHead(CollectionsMarshal.AsSpan(_head));
        }

        _bytesToSkip -= data.Length;
    }

    private static bool IsResult(ReadOnlySpan<byte> name) =>
        name.SequenceEqual("firstBatch"u8) || name.SequenceEqual("nextBatch"u8) || name.SequenceEqual("values"u8);

    private void ReadHead(ReadOnlySpan<byte> head)
    {
        var nameEnd = head.IndexOf((byte)0);
        _isDone = nameEnd == 0 || head.Length > MaxHeadLength;
        if (nameEnd == 0)
        {
            Count = _count;
        }
        else if (nameEnd > 0)
        {
            ReadField(head[0], name: head[1..nameEnd], value: head[(nameEnd + 1)..]);
        }
    }

    private void ReadField(byte type, ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        var length = BsonFields.GetLength(type, value);
        if (length < value.Length)
        {
            return;
        }

        if (type == ArrayType && IsResult(name))
        {
            _count = 0;
        }
        else if (type != DocumentType || !name.SequenceEqual("cursor"u8))
        {
            _bytesToSkip = length - value.Length;
            _count++;
        }

        _head.Clear();
    }
}
