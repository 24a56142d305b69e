using System.Buffers.Binary;
using System.IO.Compression;

namespace Armadillo.Testing.MongoDb.Migrations;

/// <summary>What a file contains. Files without a number are loaded in this order.</summary>
internal enum FileKind
{
    Archive,
    Metadata,
    Bson,
    Json,
    Script,

    /// <summary>A part of a dump that belongs to the dumped server, such as its users.</summary>
    ServerState,
}

/// <summary>A file of a migration.</summary>
/// <param name="FullPath">Where it is.</param>
/// <param name="Name">Its path as the user has written it, for messages.</param>
/// <param name="Kind">What it contains.</param>
internal sealed record MigrationFile(string FullPath, string Name, FileKind Kind)
{
    /// <summary>The database whose dump it belongs to, which is the name of its directory; null outside the directory of a dump.</summary>
    public string? Source { get; init; }

    /// <summary>The collection of its documents or metadata.</summary>
    public string Collection { get; init; } = "";

    /// <summary>The digits that give its place in the order; empty for none.</summary>
    public string Number { get; init; } = "";

    public bool IsCompressed => IsGzip(FullPath);

    /// <summary>Opens a file, and decompresses it if need be.</summary>
    public static Stream Open(string path) =>
        IsGzip(path) ? new GZipStream(File.OpenRead(path), CompressionMode.Decompress) : File.OpenRead(path);

    /// <summary>Opens the file to read all of it.</summary>
    /// <exception cref="InvalidDataException">It is compressed, and damaged or incomplete.</exception>
    public Stream OpenWhole()
    {
        if (IsCompressed)
        {
            ThrowIfCutOff();
        }
        else if (FullPath.EndsWith(".gz", StringComparison.OrdinalIgnoreCase) && new FileInfo(FullPath).Length == 0)
        {
            throw new InvalidDataException("The compressed file is incomplete.");
        }

        return Open(FullPath);
    }

    /// <param name="position">For example <c>line 3</c>.</param>
    /// <param name="problem">What is wrong there.</param>
    /// <param name="cause">The exception that has shown it.</param>
    public MigrationException Fail(string position, string problem, Exception? cause = null) =>
        new($"{Name}, {position}: {problem}", cause);

    private static bool IsGzip(string path)
    {
        using var file = File.OpenRead(path);
        return file.ReadByte() == 0x1f && file.ReadByte() == 0x8b;
    }

    /// <summary>
    /// <see cref="GZipStream"/> takes a file that was cut off for a complete one. The last four bytes of a complete file are the length of
    /// its content, or of its last member.
    /// </summary>
    private void ThrowIfCutOff()
    {
        var buffer = new byte[1 << 16];
        using var content = Open(FullPath);
        var length = 0L;
        while (content.Read(buffer) is > 0 and var count)
        {
            length += count;
        }

        using var file = File.OpenRead(FullPath);
        file.Seek(-sizeof(uint), SeekOrigin.End);
        file.ReadExactly(buffer, 0, sizeof(uint));
        if (BinaryPrimitives.ReadUInt32LittleEndian(buffer) > length)
        {
            throw new InvalidDataException("The compressed file is incomplete.");
        }
    }
}

/// <summary>A migration cannot be read, or has failed. The message names the file.</summary>
internal sealed class MigrationException(string message, Exception? innerException = null) : Exception(message, innerException);
