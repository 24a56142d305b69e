using System.Buffers.Binary;
using System.Text;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Stacks;

/// <summary>What a core file says about itself (elf(5), 64-bit little-endian): enough to know whose it is and whether it is complete.</summary>
/// <param name="Pid">The process.</param>
/// <param name="Program">Full path of the program, which is the interpreter for a script.</param>
/// <param name="FullSize">Size that the file should have; more than its actual size when a limit cut it off.</param>
internal sealed record CoreFile(int Pid, string? Program, long FullSize)
{
    /// <summary>Whether it is a .NET program.</summary>
    internal bool IsManaged { get; private init; }

    private const int NotesType = 4;
    private const int ProcessStatus = 1;
    private const int ProcessInfo = 3;
    private const int MappedFiles = 0x46494C45;
    private const int MaxNotesBytes = 64 * 1024 * 1024;

    /// <summary>Reads a core file; <see langword="null"/> when the file is not one or cannot be read.</summary>
    internal static CoreFile? TryRead(string path) => FileErrors.ReadOr(null, () =>
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        return TryRead(file);
    });

    internal static CoreFile? TryRead(Stream file)
    {
        Span<byte> header = stackalloc byte[64];
        if (file.ReadAtLeast(header, header.Length, throwOnEndOfStream: false) < header.Length
            || !header.StartsWith("\x7f"u8) || !header[1..4].SequenceEqual("ELF"u8) || header[4] != 2 || header[5] != 1 || header[16] != 4)
        {
            return null;
        }

        var offset = BinaryPrimitives.ReadInt64LittleEndian(header[32..]);
        var count = BinaryPrimitives.ReadUInt16LittleEndian(header[56..]);
        var segments = new byte[count * 56];
        if (offset < 0 || offset > file.Length || !TryReadAt(file, offset, segments))
        {
            return null;
        }

        byte[] notes = [];
        long end = 0;
        for (var position = 0; position < segments.Length; position += 56)
        {
            var segment = segments.AsSpan(position, 56);
            var start = BinaryPrimitives.ReadInt64LittleEndian(segment[8..]);
            var size = BinaryPrimitives.ReadInt64LittleEndian(segment[32..]);
            end = Math.Max(end, unchecked(start + size));
            if (BinaryPrimitives.ReadInt32LittleEndian(segment) == NotesType && size is > 0 and < MaxNotesBytes && start >= 0 && start <= file.Length - size)
            {
                notes = new byte[size];
                _ = TryReadAt(file, start, notes);
            }
        }

        var (pid, program) = ReadNotes(notes);
        return pid == 0 ? null : new CoreFile(pid, program, end) { IsManaged = notes.AsSpan().IndexOf("/libcoreclr.so\0"u8) >= 0 };
    }

    private static bool TryReadAt(Stream file, long offset, Span<byte> buffer)
    {
        file.Position = offset;
        return file.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false) == buffer.Length;
    }

    private static (int Pid, string? Program) ReadNotes(ReadOnlySpan<byte> notes)
    {
        var pid = 0;
        string? program = null;
        while (notes.Length >= 12)
        {
            var nameLength = BinaryPrimitives.ReadUInt32LittleEndian(notes);
            var length = BinaryPrimitives.ReadUInt32LittleEndian(notes[4..]);
            var type = BinaryPrimitives.ReadInt32LittleEndian(notes[8..]);
            var start = 12 + Align(nameLength);
            if (start + length > notes.Length)
            {
                break;
            }

            var content = notes.Slice((int)start, (int)length);
            if (type == ProcessInfo && content.Length >= 28)
            {
                pid = BinaryPrimitives.ReadInt32LittleEndian(content[24..]);
            }
            else if (type == ProcessStatus && pid == 0 && content.Length >= 36)
            {
                pid = BinaryPrimitives.ReadInt32LittleEndian(content[32..]);
            }
            else if (type == MappedFiles)
            {
                program = ReadFirstMappedFile(content);
            }

            notes = notes[(int)Math.Min(notes.Length, start + Align(length))..];
        }

        return (pid, program);
    }

    /// <summary>The lowest mapping is the program's: libraries are mapped from the top of the address space down.</summary>
    private static string? ReadFirstMappedFile(ReadOnlySpan<byte> content)
    {
        var count = content.Length < 16 ? 0 : BinaryPrimitives.ReadInt64LittleEndian(content);
        if (count <= 0 || count > (content.Length - 16) / 24)
        {
            return null;
        }

        var names = content[(int)(16 + (count * 24))..];
        var end = names.IndexOf((byte)0);
        return end > 0 ? Encoding.UTF8.GetString(names[..end]) : null;
    }

    private static long Align(uint length) => ((long)length + 3) & ~3L;
}
