using Armadillo.Testing.Native;

namespace Armadillo.Testing.Logs;

/// <summary>
/// Copies what a program writes to its own log files to the end of its standard error, so that these lines are monitored, searched and
/// kept like all others, even when the program rotates or deletes its files.
/// </summary>
internal sealed class LogFileRelay : IDisposable
{
    private const int BufferSize = 64 * 1024;

    /// <summary>Number of rotated or deleted files that are still read: the program may write to them until it opens the new one.</summary>
    private const int MaxRotated = 8;

    private readonly Lock _lock = new();
    private readonly IReadOnlyList<string> _patterns;
    private readonly string _target;
    private readonly List<FollowedFile> _files = [];
    private readonly ITimer _timer;
    private bool _disposed;

    /// <param name="patterns">Full paths; the name of the file may contain <c>*</c>. What the files already contain is skipped.</param>
    /// <param name="target">File that gets the lines.</param>
    /// <param name="time">The clock.</param>
    public LogFileRelay(IReadOnlyList<string> patterns, string target, TimeProvider time)
    {
        (_patterns, _target) = (patterns, target);
        OpenNewFiles(fromEnd: true);
        var interval = TimeSpan.FromMilliseconds(50);
        _timer = time.CreateTimer(_ => Copy(), null, interval, interval);
    }

    /// <summary>Copies the rest and closes the files.</summary>
    public void Dispose()
    {
        _timer.Dispose();
        Copy(isLast: true);
        lock (_lock)
        {
            _disposed = true;
            _files.ForEach(file => file.Stream.Dispose());
        }
    }

    /// <summary>Copies what is there now.</summary>
    /// <param name="isLast">Whether nothing more is written, so that the last line is copied without its end, too.</param>
    public void Copy(bool isLast = false)
    {
        lock (_lock)
        {
            if (_disposed)
            {
                return;
            }

            // The disk may be full; the lines are still in the program's own files. An exception on the timer would end the test host.
            FileErrors.Ignore(() =>
            {
                // First the known files: a rotated one has older lines than its successor.
                using var target = AppendingFile.Open(_target);
                _files.ForEach(file => file.CopyLines(target, isLast));
                foreach (var file in OpenNewFiles(fromEnd: false))
                {
                    file.CopyLines(target, isLast);
                }
            });
        }
    }

    /// <summary>Opens the files that are new.</summary>
    private List<FollowedFile> OpenNewFiles(bool fromEnd)
    {
        var newFiles = new List<FollowedFile>();
        var existingIdentities = new HashSet<long>();
        foreach (var path in _patterns.SelectMany(FindFiles))
        {
            // One that is gone already, or not readable yet, is tried again by the next copy.
            FileErrors.Ignore(() =>
            {
                if (FileIdentity.Of(path) is { } identity && existingIdentities.Add(identity) && !_files.Exists(file => file.Identity == identity))
                {
                    var stream = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 1);
                    newFiles.Add(new FollowedFile(identity, stream, fromEnd));
                    _files.Add(newFiles[^1]);
                }
            });
        }

        // Only missing files are dropped: one that still exists would be taken for a new one and copied again.
        foreach (var file in _files.Where(file => !existingIdentities.Contains(file.Identity)).SkipLast(MaxRotated).ToList())
        {
            file.Stream.Dispose();
            _files.Remove(file);
        }

        return newFiles;
    }

    private static IEnumerable<string> FindFiles(string pattern)
    {
        var (directory, name) = (Path.GetDirectoryName(pattern)!, Path.GetFileName(pattern));
        return !name.Contains('*', StringComparison.Ordinal) ? File.Exists(pattern) ? [pattern] : []
            : Directory.Exists(directory) ? new DirectoryInfo(directory).GetFiles(name).OrderBy(file => file.LastWriteTimeUtc).Select(file => file.FullName)
            : [];
    }

    private sealed class FollowedFile
    {
        private const int MaxTailLength = 256;

        /// <summary>The end of what was skipped, until the first lines are copied. A program may write the file anew, to any length.</summary>
        private byte[]? _skippedTail;

        public FollowedFile(long identity, FileStream stream, bool fromEnd)
        {
            (Identity, Stream) = (identity, stream);
            if (fromEnd && stream.Length > 0)
            {
                stream.Position = stream.Length;
                _skippedTail = ReadTail(stream.Position);
            }
        }

        public long Identity { get; }

        public FileStream Stream { get; }

        /// <summary>Copies complete lines only, so that those of several writers do not mix.</summary>
        public void CopyLines(FileStream target, bool isLast)
        {
            // Some programs copy the file and truncate it, others begin it anew with each start.
            if (Stream.Length < Stream.Position || IsRewritten())
            {
                Stream.Position = 0;
            }

            _skippedTail = Stream.Length == Stream.Position ? _skippedTail : null;

            var buffer = new byte[Math.Min(Stream.Length - Stream.Position, BufferSize)];
            while (buffer.Length > 0 && Stream.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false) is > 0 and var read)
            {
                var bytesToCopy = buffer.AsSpan(0, read).LastIndexOf((byte)'\n') + 1;
                if (bytesToCopy == 0 && isLast && read < BufferSize)
                {
                    target.Write([.. buffer.AsSpan(0, read), (byte)'\n']);
                    return;
                }

                // A line longer than the buffer is copied in pieces.
                bytesToCopy = bytesToCopy == 0 && read == BufferSize ? read : bytesToCopy;
                target.Write(buffer, 0, bytesToCopy);
                Stream.Position -= read - bytesToCopy;
                if (bytesToCopy < read && read < BufferSize && !isLast)
                {
                    return;
                }
            }
        }

        /// <summary>Whether the skipped content was replaced. Not noticed when the new content is the same.</summary>
        private bool IsRewritten() => _skippedTail is not null && !ReadTail(Stream.Position).AsSpan().SequenceEqual(_skippedTail);

        private byte[] ReadTail(long end)
        {
            var tail = new byte[Math.Min(end, MaxTailLength)];
            return tail[..RandomAccess.Read(Stream.SafeFileHandle, tail, end - tail.Length)];
        }
    }
}
