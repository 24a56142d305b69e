using System.Buffers.Binary;

namespace Armadillo.Testing.Processes.Guarding;

/// <summary>One received frame, read from front to back.</summary>
internal sealed class Frame(byte[] bytes)
{
    private int _position = 1;

    internal FrameKind Kind => (FrameKind)bytes[0];

    internal byte[] Bytes => bytes;

    internal int ReadInt32()
    {
        var value = BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(_position));
        _position += sizeof(int);
        return value;
    }

    internal long ReadInt64()
    {
        var value = BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(_position));
        _position += sizeof(long);
        return value;
    }

    /// <summary>Reads a string without its zero byte.</summary>
    internal byte[] ReadBytes()
    {
        var offset = ReadStringOffset(out var length);
        return bytes[offset..(offset + length)];
    }

    /// <summary>Skips a string and returns where in <see cref="Bytes"/> it starts; it ends with a zero byte.</summary>
    internal int ReadStringOffset(out int length)
    {
        length = ReadInt32();
        var offset = _position;
        _position += length + 1;
        return offset;
    }
}

/// <summary>Messages between host and guardian: int32 length of the rest, one byte for the kind, body. Below, "request" and "instance" are ids.</summary>
internal enum FrameKind : byte
{
    /// <summary>To the guardian: instance, program, directory, output, error, arguments, environment.</summary>
    Launch = 1,

    /// <summary>To the guardian: request, instance, signal.</summary>
    Signal = 2,

    /// <summary>To the guardian: request, instance, pid, marker in the environment.</summary>
    KillTree = 3,

    /// <summary>To the guardian: request, socket address of a container engine in hexadecimal digits, label of this host there.</summary>
    GuardContainers = 4,

    /// <summary>To the guardian: request, label whose containers have all been deleted.</summary>
    ReleaseContainers = 5,

    /// <summary>
    /// To the guardian: request, milliseconds, directory of the topology, path without extension. When this host is gone, the guardian keeps the servers for so long, and
    /// another host can connect to the socket <c>path.sock</c>.
    /// </summary>
    Keep = 6,

    /// <summary>To the guardian, from a host that takes over its servers: the host's pid, its start time.</summary>
    TakeOver = 7,

    /// <summary>To the host: the guardian is in its own session and ready: its pid, its start time.</summary>
    Ready = 16,

    /// <summary>To the host: instance, error number (0: started), pid, start time.</summary>
    Launched = 17,

    /// <summary>To the host: request, error number (0: done).</summary>
    Signalled = 18,

    /// <summary>To the host: request, number of processes that still run.</summary>
    TreeKilled = 19,

    /// <summary>To the host: instance, code as waitid(2) gives it, status, peak memory in KiB, processor time in microseconds.</summary>
    Exited = 20,

    /// <summary>To the host: request that was carried out and has no result.</summary>
    Acknowledged = 21,
}
