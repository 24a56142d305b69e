using System.Collections.Immutable;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Logs;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Diagnostics;

/// <summary>
/// The output of an instance. The process writes directly to files, so nothing is lost and no reader slows it down. The last lines are also
/// kept in memory.
/// </summary>
public sealed class InstanceLog
{
    /// <summary>Longer lines are shortened in memory; files and subscribers have all of them.</summary>
    private const int MaxLineLengthInMemory = 16 * 1024;

    /// <summary>Each line of a slice is an object, so a limit in bytes does not limit the memory of many short ones.</summary>
    private const int MaxLinesInSlice = 100_000;

    private readonly Lock _lock = new();
    private readonly Func<string>?[] _unfinishedLines = new Func<string>?[2];
    private readonly Queue<LogLine> _ring = new();
    private readonly int _capacity;
    private readonly Action<string> _onProblem;
    private ImmutableArray<Action<LogLine>> _listeners = [];
    private int _lineCountSinceLaunch;

    private event Action? Activity;

    /// <param name="standardOutputPath">File that the process writes standard output to.</param>
    /// <param name="standardErrorPath">File that the process writes standard error to.</param>
    /// <param name="capacity">Lines kept in memory.</param>
    /// <param name="onProblem">Called when a subscriber failed.</param>
    internal InstanceLog(string standardOutputPath, string standardErrorPath, int capacity, Action<string>? onProblem = null)
    {
        _onProblem = onProblem ?? (static _ => { });
        StandardOutputPath = standardOutputPath;
        StandardErrorPath = standardErrorPath;
        _capacity = capacity;
        Beginning = FindEnd();
    }

    /// <summary>The file with everything written to standard output, over all restarts.</summary>
    public string StandardOutputPath { get; }

    /// <summary>The file with everything written to standard error, over all restarts.</summary>
    public string StandardErrorPath { get; }

    /// <summary>Returns the last lines of both streams, oldest first.</summary>
    /// <param name="count">The maximum number of lines. Memory holds the last 500 by default; the files contain all.</param>
    public IReadOnlyList<LogLine> Tail(int count)
    {
        lock (_lock)
        {
            return [.. _ring.Skip(Math.Max(0, _ring.Count - count))];
        }
    }

    /// <summary>Where the lines of this instance begin. An earlier one with the same name may have written to the same files.</summary>
    internal LogMark Beginning { get; }

    /// <summary>The lines in memory since the last launch, without secrets.</summary>
    internal IReadOnlyList<LogLine> TailSinceLaunch()
    {
        List<LogLine> lines;
        lock (_lock)
        {
            lines = [.. _ring.TakeLast(_lineCountSinceLaunch)];
        }

        return lines.ConvertAll(WithoutSecrets);
    }

    /// <summary>Hides secrets in the lines that are read for reports. Tests and conditions get the lines as they are.</summary>
    internal Func<string, string> HideSecrets { get; init; } = static text => text;

    /// <summary>Copies the program's own log files; null without such files.</summary>
    internal LogFileRelay? Relay { get; set; }

    /// <summary>What both streams have after their last line break, for example a prompt.</summary>
    internal IEnumerable<string> UnfinishedLines => _unfinishedLines.Select(read => read?.Invoke()).OfType<string>().Where(text => text.Length > 0);

    internal void SetUnfinishedLine(LogSource source, Func<string> read) => _unfinishedLines[(int)source] = read;

    internal bool HasListeners => !_listeners.IsEmpty;

    /// <summary>Marks the beginning of a launch: everything before it belongs to earlier launches.</summary>
    internal void MarkLaunch()
    {
        lock (_lock)
        {
            _lineCountSinceLaunch = 0;
        }

        LaunchMark = FindEnd();
    }

    /// <summary>Every line since the last launch, read from the files: first standard output, then standard error.</summary>
    internal IEnumerable<LogLine> ReadSinceLaunch() => Read(LaunchMark, FindEnd());

    /// <summary>The same from a mark on, but at most the last <paramref name="maxBytes"/> of each file.</summary>
    internal IEnumerable<LogLine> EnumerateSince(LogMark mark, long maxBytes)
    {
        var end = Mark();
        return Read(Limit(mark, end, maxBytes), end);
    }

    /// <summary>Returns the current end of both files.</summary>
    internal LogMark Mark()
    {
        Relay?.Copy();
        return FindEnd();
    }

    /// <summary>The same as <see cref="ReadOriginalSince"/>, without secrets.</summary>
    internal LogSlice ReadSince(LogMark mark, long maxBytes)
    {
        var slice = ReadOriginalSince(mark, maxBytes);
        return slice with { Lines = [.. slice.Lines.Select(WithoutSecrets)] };
    }

    /// <summary>The lines from a mark on, read from the files: first standard output, then standard error.</summary>
    /// <param name="mark">Where the slice begins.</param>
    /// <param name="maxBytes">Maximum number of bytes of each file; only the end of a longer slice is returned.</param>
    internal LogSlice ReadOriginalSince(LogMark mark, long maxBytes)
    {
        var end = Mark();
        var start = Limit(mark, end, maxBytes);
        start = new LogMark(
            FindLastLines(StandardOutputPath, start.Output, end.Output), FindLastLines(StandardErrorPath, start.Error, end.Error));
        return new LogSlice([.. Read(start, end)], start.Output - mark.Output + start.Error - mark.Error);
    }

    /// <summary>Finds lines in both files, from a mark on.</summary>
    /// <returns>The last of them, without secrets: first those of standard output, then those of standard error.</returns>
    internal IReadOnlyList<string> Find(LogScanner scanner, LogMark mark, int maxLines, CancellationToken cancellationToken = default)
    {
        Relay?.Copy();
        return [.. Scan(StandardOutputPath, mark.Output).Concat(Scan(StandardErrorPath, mark.Error)).Select(HideSecrets)];

        IReadOnlyList<string> Scan(string path, long from) => GetFileLength(path) <= from ? [] : scanner.Scan(path, from, maxLines, cancellationToken);
    }

    /// <summary>The end of both files when the last launch began.</summary>
    internal LogMark LaunchMark { get; private set; }

    private LogLine WithoutSecrets(LogLine line) => line with { Text = HideSecrets(line.Text) };

    private LogMark FindEnd() => new(GetFileLength(StandardOutputPath), GetFileLength(StandardErrorPath));

    private static LogMark Limit(LogMark start, LogMark end, long maxBytes) =>
        new(Math.Max(start.Output, end.Output - maxBytes), Math.Max(start.Error, end.Error - maxBytes));

    /// <summary>Returns where the last <see cref="MaxLinesInSlice"/> lines of a part of a file begin.</summary>
    private static long FindLastLines(string path, long start, long end)
    {
        if (end - start <= MaxLinesInSlice)
        {
            return start;
        }

        var bytes = new byte[end - start];
        using var file = Open(path, start);
        var rest = bytes.AsSpan(0, file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false));
        for (var count = 0; count < MaxLinesInSlice && !rest.IsEmpty; count++)
        {
            var line = rest is [.., (byte)'\r', (byte)'\n'] ? rest[..^2] : rest[..^1];
            rest = line[..(line.LastIndexOfAny((byte)'\r', (byte)'\n') + 1)];
        }

        return start + rest.Length;
    }

    private IEnumerable<LogLine> Read(LogMark start, LogMark end) => Read(StandardOutputPath, start.Output, end.Output, LogSource.Output)
        .Concat(Read(StandardErrorPath, start.Error, end.Error, LogSource.Error));

    private static IEnumerable<LogLine> Read(string path, long start, long end, LogSource source)
    {
        if (end <= start)
        {
            yield break;
        }

        using var file = Open(path, start);
        using var reader = new StreamReader(new FilePart(file, end - start));
        while (reader.ReadLine() is { } text)
        {
            yield return new LogLine(DateTimeOffset.MinValue, source, TerminalText.Clean(text));
        }
    }

    private static FileStream Open(string path, long position) =>
        new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete) { Position = position };

    private static long GetFileLength(string path) => new FileInfo(path) is { Exists: true } file ? file.Length : 0;

    internal void Append(LogLine line)
    {
        ImmutableArray<Action<LogLine>> listeners;
        lock (_lock)
        {
            _ring.Enqueue(line.Text.Length <= MaxLineLengthInMemory
                ? line
                : line with { Text = line.Text[..(MaxLineLengthInMemory - 1)] + SecretMask.CutMark });
            _lineCountSinceLaunch++;
            if (_ring.Count > _capacity)
            {
                _ring.Dequeue();
            }

            listeners = _listeners;
        }

        foreach (var listener in listeners)
        {
            listener(line);
        }
    }

    /// <summary>Calls <paramref name="onLine"/> for every later line until the result is disposed.</summary>
    /// <param name="onLine">
    /// Runs on a thread pool thread, one call at a time. If the callback throws or hangs, the subscription ends and the topology's event
    /// log records that.
    /// </param>
    /// <returns>The subscription. Dispose it to unsubscribe; lines that were already read are still delivered.</returns>
    public IDisposable Subscribe(Action<LogLine> onLine)
    {
        ArgumentNullException.ThrowIfNull(onLine);
        var subscriber = new Subscriber<LogLine>(onLine, _onProblem);
        var registration = Listen(subscriber.Post);
        return new Disposal(() =>
        {
            registration.Dispose();
            subscriber.Dispose();
        });
    }

    /// <summary>The same for the library's own listeners, on the thread that reads the log: they are quick and do not throw.</summary>
    internal IDisposable Listen(Action<LogLine> onLine)
    {
        ImmutableInterlocked.Update(ref _listeners, all => all.Add(onLine));
        return new Disposal(() => ImmutableInterlocked.Update(ref _listeners, all => all.Remove(onLine)));
    }

    /// <summary>
    /// Calls <paramref name="onActivity"/> whenever something was read, until the result is disposed. Unlike a subscription to
    /// lines it does not ask for every line.
    /// </summary>
    internal IDisposable SubscribeToActivity(Action onActivity)
    {
        Activity += onActivity;
        return new Disposal(() => Activity -= onActivity);
    }

    internal void NotifyActivity() => Activity?.Invoke();
}

/// <summary>A position in both log files of an instance.</summary>
/// <param name="Output">Bytes of standard output before it.</param>
/// <param name="Error">Bytes of standard error before it.</param>
internal readonly record struct LogMark(long Output, long Error);

/// <summary>Log lines of an instance after a mark, without the bytes skipped at the beginning.</summary>
internal sealed record LogSlice(IReadOnlyList<LogLine> Lines, long SkippedBytes);
