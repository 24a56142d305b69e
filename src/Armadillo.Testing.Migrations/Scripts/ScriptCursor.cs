using System.Buffers;

namespace Armadillo.Testing.MigrationFolders.Scripts;

/// <summary>Moves forward through the bytes of a script, and counts its lines.</summary>
internal sealed class ScriptCursor(Stream stream)
{
    /// <summary>Longer than any name, dollar quote or placeholder.</summary>
    public const int Lookahead = 512;

    private readonly byte[] _buffer = new byte[64 * 1024];
    private int _start;
    private int _end;
    private bool _hasEnded;
    private long _offset;
    private long _lines;

    public ScriptPosition Position => new(_offset, _lines);

    /// <summary>Returns the next bytes: at least <see cref="Lookahead"/>, unless the script ends before.</summary>
    public ReadOnlySpan<byte> Peek()
    {
        if (_end - _start < Lookahead && !_hasEnded)
        {
            _buffer.AsSpan(_start.._end).CopyTo(_buffer);
            (_start, _end) = (0, _end - _start);
            var count = stream.ReadAtLeast(_buffer.AsSpan(_end), Lookahead, throwOnEndOfStream: false);
            _hasEnded = count < Lookahead;
            _end += count;
        }

        return _buffer.AsSpan(_start, _end - _start);
    }

    /// <summary>Passes bytes that <see cref="Peek"/> has returned.</summary>
    public void Skip(int count)
    {
        _lines += _buffer.AsSpan(_start, count).Count((byte)'\n');
        _start += count;
        _offset += count;
    }

    /// <summary>Stops before the next of some bytes, and returns what <see cref="Peek"/> does.</summary>
    public ReadOnlySpan<byte> SkipTo(SearchValues<byte> stops)
    {
        while (Peek() is { IsEmpty: false } rest)
        {
            var index = rest.IndexOfAny(stops);
            if (index >= 0)
            {
                Skip(index);
                break;
            }

            Skip(rest.Length);
        }

        return Peek();
    }
}

/// <summary>A place in a script, as the number of bytes and of line feeds before it.</summary>
internal readonly record struct ScriptPosition(long Offset, long Lines);
