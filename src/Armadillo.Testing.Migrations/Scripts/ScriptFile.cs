using System.ComponentModel;
using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Native;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.MigrationFolders.Scripts;

/// <summary>
/// An SQL script of any size. The rows of a large one stay in its file, and comments stand for them in <see cref="Text"/>. A kit examines
/// and edits that text, and <see cref="Write"/> streams the result with the rows.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ScriptFile
{
    private const int MaxSmallLength = 1024 * 1024;
    private const int BufferLength = 64 * 1024;

    private readonly Func<Stream>? _open;

    private ScriptFile(string text, Func<Stream>? open) => (Text, _open) = (text, open);

    /// <summary>The bytes of the script, each as one Latin-1 character, because a script may choose its own encoding.</summary>
    public string Text { get; }

    /// <summary>Whether rows are missing from <see cref="Text"/>.</summary>
    public bool IsAbridged => _open is not null;

    /// <summary>Whether the script is abridged, and is known to have exactly the bytes of its file.</summary>
    public bool IsVerbatim { get; private init; }

    /// <summary>Returns whether a file is too large to be read as a whole.</summary>
    public static bool IsLarge(string path) => Measure(path) > MaxSmallLength;

    /// <summary>Returns a script that is in memory already.</summary>
    public static ScriptFile FromBytes(ReadOnlySpan<byte> content) => new(Encoding.Latin1.GetString(content), open: null);

    /// <summary>Reads the bytes of a file as they are stored.</summary>
    /// <exception cref="InvalidDataException">A statement is longer than 1 GiB. The message begins with the line.</exception>
    public static ScriptFile Read(string path, SqlDialect dialect) =>
        IsLarge(path) ? Abridge(path, () => File.OpenRead(path), dialect, placeholder: null) : FromBytes(File.ReadAllBytes(path));

    /// <summary>Reads a file without its compression and byte order mark. UTF-16 and UTF-32 become UTF-8.</summary>
    /// <exception cref="InvalidDataException">That fails, or a statement exceeds 1 GiB. The message begins with the line.</exception>
    public static ScriptFile Decode(string path, SqlDialect dialect) => Decode(path, () => dialect, placeholder: null);

    /// <summary>Returns the line of the file, counted from 1, for a position in its text or in an edited form of it.</summary>
    public static int GetLine(string text, int position)
    {
        ArgumentNullException.ThrowIfNull(text);
        var before = text[..position];
        return int.CreateSaturating(1 + before.AsSpan().Count('\n') + Omission.Find(before).Sum(found => found.Omission.Lines));
    }

    /// <summary>Writes a text with the rows that its comments stand for.</summary>
    /// <param name="text"><see cref="Text"/>, or an edited form that keeps its order.</param>
    /// <param name="target">Receives the bytes.</param>
    public void Write(string text, Stream target)
    {
        ArgumentNullException.ThrowIfNull(text);
        ArgumentNullException.ThrowIfNull(target);
        using var source = _open?.Invoke() ?? Stream.Null;
        var (written, offset) = (0, 0L);
        foreach (var (place, omission) in IsAbridged ? Omission.Find(text) : [])
        {
            target.Write(Encoding.Latin1.GetBytes(text[written..place.Start]));
            Skip(source, omission.Offset - offset);
            Copy(source, target, omission.Length);
            for (var line = 0L; omission.Length == 0 && line < omission.Lines; line++)
            {
                target.WriteByte((byte)'\n');
            }

            (written, offset) = (place.End.Value, omission.End);
        }

        target.Write(Encoding.Latin1.GetBytes(text[written..]));
    }

    /// <param name="path">The file.</param>
    /// <param name="getDialect">Is called only for a large file.</param>
    /// <param name="placeholder">Matches at the start of a placeholder. The rows with one stay in the text.</param>
    internal static ScriptFile Decode(string path, Func<SqlDialect> getDialect, Regex? placeholder)
    {
        if (ScriptBytes.Measure(path) <= MaxSmallLength)
        {
            return new ScriptFile(ScriptBytes.ReadAll(path), open: null);
        }

        try
        {
            return Abridge(path, () => ScriptBytes.Open(path), getDialect(), placeholder);
        }
        catch (DecoderFallbackException e)
        {
            throw ScriptBytes.Explain(e);
        }
    }

    /// <summary>Unlike <see cref="FileInfo.Length"/>, this follows a symbolic link.</summary>
    private static long Measure(string path)
    {
        using var file = File.OpenHandle(path);
        return RandomAccess.GetLength(file);
    }

    private static ScriptFile Abridge(string path, Func<Stream> open, SqlDialect dialect, Regex? placeholder)
    {
        var scan = KnownScans.GetOrScan(open, dialect, placeholder);
        if (UnstreamedRows.Check(open, scan, placeholder, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes) is { } warning && !scan.HasWarned)
        {
            scan.HasWarned = true;
            ConsoleLine.WriteAlways($"[armadillo] warning: {path}: {warning}");
        }

        var omissions = scan.Omissions;
        using var source = open();
        var isVerbatim = source is FileStream { Position: 0 };
        using var text = new MemoryStream();
        var offset = 0L;
        foreach (var omission in omissions)
        {
            Copy(source, text, omission.Offset - offset);
            text.Write(Encoding.ASCII.GetBytes(omission.ToString()));
            Skip(source, omission.Length);
            offset = omission.End;
        }

        source.CopyTo(text);
        var content = Encoding.Latin1.GetString(text.GetBuffer(), 0, (int)text.Length);
        return omissions.Count == 0 ? new ScriptFile(content, open: null) : new ScriptFile(content, open) { IsVerbatim = isVerbatim };
    }

    internal static void Skip(Stream source, long length)
    {
        if (source.CanSeek)
        {
            source.Position += length;
        }
        else
        {
            Copy(source, Stream.Null, length);
        }
    }

    private static void Copy(Stream source, Stream target, long length)
    {
        var buffer = new byte[Math.Min(length, BufferLength)];
        for (; length > 0; length -= buffer.Length)
        {
            var part = buffer.AsSpan(0, (int)Math.Min(length, buffer.Length));
            source.ReadExactly(part);
            target.Write(part);
        }
    }
}
