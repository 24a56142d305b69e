using System.Buffers;
using System.Buffers.Text;
using System.Runtime.Versioning;
using System.Text;

namespace Armadillo.Testing.Native;

/// <summary>Reads small files below /proc with raw descriptors: no stream objects, no exceptions for processes that are gone.</summary>
[SupportedOSPlatform("linux")]
internal static unsafe class ProcFile
{
    /// <summary>Reads <c>/proc/{pid}/{name}</c> into the buffer; -1 when it cannot be read, otherwise the bytes read.</summary>
    internal static int Read(int pid, ReadOnlySpan<byte> name, Span<byte> buffer)
    {
        Span<byte> path = stackalloc byte[128];
        "/proc/"u8.CopyTo(path);
        Utf8Formatter.TryFormat(pid, path[6..], out var digits);
        var length = 6 + digits;
        path[length++] = (byte)'/';
        name.CopyTo(path[length..]);
        path[length + name.Length] = 0;
        fixed (byte* pathPointer = path, bufferPointer = buffer)
        {
            var descriptor = LibC.Open(pathPointer, LibC.OpenReadOnly | LibC.OpenCloseOnExec, 0);
            if (descriptor < 0)
            {
                return -1;
            }

            var total = 0;
            nint count;
            while ((count = LibC.Read(descriptor, bufferPointer + total, buffer.Length - total)) > 0)
            {
                total += (int)count;
            }

            _ = LibC.Close(descriptor);
            return count < 0 && total == 0 ? -1 : total;
        }
    }

    /// <summary>The name of a process, for messages.</summary>
    internal static string ReadName(int pid)
    {
        Span<byte> name = stackalloc byte[16];
        var length = Read(pid, "comm"u8, name);
        return length > 0 ? Encoding.UTF8.GetString(name[..length]).Trim() : "a process";
    }

    /// <summary>Whether <c>/proc/{pid}/{name}</c> contains a text; false when it cannot be read.</summary>
    internal static bool Contains(int pid, ReadOnlySpan<byte> name, ReadOnlySpan<byte> text)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(1024 * 1024);
        var length = Read(pid, name, buffer);
        var isFound = length > 0 && buffer.AsSpan(0, length).IndexOf(text) >= 0;
        ArrayPool<byte>.Shared.Return(buffer);
        return isFound;
    }
}
