using System.Buffers;
using System.Text;
using Armadillo.Testing.Diagnostics;

namespace Armadillo.Testing.Logs;

/// <summary>
/// Follows one growing file and turns it into lines. When nobody listens and the writer is far ahead, the middle is skipped:
/// the file keeps everything, memory only the end.
/// </summary>
internal sealed class LogTail : IDisposable
{
    /// <summary>
    /// The array pool keeps both buffers for each thread that has read a log, and rounds their lengths up to a power of two. The decoder
    /// needs one character more than this.
    /// </summary>
    private const int BufferSize = (32 * 1024) - 1;

    /// <summary>Longer lines continue in the next one, so that a program that never ends its line does not fill the memory.</summary>
    private const int MaxLineLength = 1024 * 1024;
    private const long SkipThreshold = 1024 * 1024;
    private const long MaxBytesPerRead = 1024 * 1024;

    private readonly Lock _lock = new();
    private readonly FileStream _file;
    private readonly LogSource _source;
    private readonly InstanceLog _log;
    private readonly TimeProvider _time;
    private readonly StringBuilder _partialLine = new();
    private readonly Decoder _decoder = new UTF8Encoding(false, false).GetDecoder();

    /// <summary>The length of the file before it was followed. A reused server has written that much at unknown times.</summary>
    private readonly long _backlogLength;
    private bool _isReadingBacklog;
    private bool _endedWithCarriageReturn;
    private bool _disposed;

    public LogTail(string path, LogSource source, InstanceLog log, TimeProvider time)
    {
        Path = path;
        _source = source;
        _log = log;
        _time = time;
        _file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 1);
        _backlogLength = _file.Length;
        log.SetUnfinishedLine(source, ReadUnfinishedLine);
    }

    public string Path { get; }

    /// <summary>Whether to skip what the file already contains from an earlier launch.</summary>
    public bool StartAtEnd
    {
        init
        {
            if (value)
            {
                _file.Seek(0, SeekOrigin.End);
            }
        }
    }

    /// <summary>Reads what is there. Safe to call from any thread, even after disposal.</summary>
    /// <param name="final">Whether the writer has exited, so that an unterminated last line counts.</param>
    /// <returns>Whether it reached the end. It stops earlier when the writer never pauses, so that other files are read, too.</returns>
    public bool TryReadToEnd(bool final = false)
    {
        lock (_lock)
        {
            // The follower may have seen a write just before the tail was disposed.
            if (_disposed)
            {
                return true;
            }

            if (!_log.HasListeners)
            {
                SkipMiddle();
            }

            var isAtEnd = TryRead(final ? long.MaxValue : MaxBytesPerRead);
            if (final && _partialLine.Length > 0)
            {
                Emit();
            }

            return isAtEnd;
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _disposed = true;
            _file.Dispose();
        }
    }

    /// <summary>Reads about this many bytes at most. The buffers are borrowed: an idle log costs no memory for them.</summary>
    /// <returns>Whether it reached the end.</returns>
    private bool TryRead(long maxBytes)
    {
        var bytes = ArrayPool<byte>.Shared.Rent(BufferSize);
        var chars = ArrayPool<char>.Shared.Rent(BufferSize + 1);
        try
        {
            var total = 0L;
            for (int read; total < maxBytes && (read = ReadChunk(bytes)) > 0; total += read)
            {
                Split(chars.AsSpan(0, _decoder.GetChars(bytes, 0, read, chars, 0, flush: false)));
            }

            if (total > 0)
            {
                _log.NotifyActivity();
            }

            return total < maxBytes;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(bytes);
            ArrayPool<char>.Shared.Return(chars);
        }
    }

    /// <summary>Reads either from the backlog or from what follows it, never from both.</summary>
    private int ReadChunk(byte[] bytes)
    {
        var unreadBacklog = _backlogLength - _file.Position;
        var read = _file.Read(bytes, 0, unreadBacklog is > 0 and < BufferSize ? (int)unreadBacklog : BufferSize);
        if (read > 0)
        {
            _isReadingBacklog = unreadBacklog > 0;
        }

        return read;
    }

    private void SkipMiddle()
    {
        var unreadBytes = _file.Length - _file.Position;
        if (unreadBytes <= SkipThreshold)
        {
            return;
        }

        _log.Append(new LogLine(_time.GetUtcNow(), _source, $"[... {unreadBytes - (SkipThreshold / 4)} bytes omitted here; the file has them ...]"));
        _file.Position = _file.Length - (SkipThreshold / 4);
        _decoder.Reset();
        _endedWithCarriageReturn = false;
        _partialLine.Clear();
    }

    /// <summary>Splits at line feeds and carriage returns: a progress display writes only the latter.</summary>
    private void Split(ReadOnlySpan<char> text)
    {
        if (_endedWithCarriageReturn && text is ['\n', ..])
        {
            text = text[1..];
        }

        _endedWithCarriageReturn = text is [.., '\r'] || (text.IsEmpty && _endedWithCarriageReturn);
        while (!text.IsEmpty)
        {
            var end = text.IndexOfAny('\n', '\r');
            _partialLine.Append(end < 0 ? text : text[..end]);
            if (end >= 0 || _partialLine.Length >= MaxLineLength)
            {
                Emit();
            }

            text = end < 0 ? [] : text[(end + (text[end..] is ['\r', '\n', ..] ? 2 : 1))..];
        }
    }

    private void Emit()
    {
        var line = new LogLine(_time.GetUtcNow(), _source, TerminalText.Clean(_partialLine.ToString())) { IsBacklog = _isReadingBacklog };
        _partialLine.Clear();
        _log.Append(line);
    }

    /// <summary>Returns what the program has written after its last line break, for example a prompt.</summary>
    private string ReadUnfinishedLine()
    {
        lock (_lock)
        {
            return TerminalText.Clean(_partialLine.ToString());
        }
    }
}
