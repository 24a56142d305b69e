using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.MigrationFolders.Scripts;
using Armadillo.Testing.Postgres.Programs;

namespace Armadillo.Testing.Postgres.Migrations;

/// <summary>A file on which the result of migrations depends: a script, or data that a script copies.</summary>
internal sealed class InputFile
{
    private const int PieceLength = 32 * 1024;

    private readonly string _path;
    private readonly bool _hasMark;

    /// <param name="path">The file.</param>
    /// <param name="isMigration">Whether it is a migration, whatever its extension.</param>
    /// <param name="isData">Returns whether psql only copies it.</param>
    public InputFile(string path, bool isMigration, Func<string, bool> isData)
    {
        _path = path;
        using var file = File.OpenRead(path);
        Span<byte> head = stackalloc byte[Encoding.UTF8.Preamble.Length];
        _hasMark = head[..file.ReadAtLeast(head, head.Length, throwOnEndOfStream: false)].SequenceEqual(Encoding.UTF8.Preamble);
        if (ScriptFile.IsLarge(path))
        {
            Text = !isMigration && isData(path) ? "" : SqlFiles.ReadText(path);
            Key = new KeyPart("", CopyTo);
        }
        else
        {
            Key = Text = string.Concat(ReadPieces());
        }

        // psql skips the byte order mark of a script. In a file for \copy, it is data.
        var isScript = isMigration || Path.GetExtension(path).Equals(".sql", StringComparison.OrdinalIgnoreCase);

        // Invalid bytes all become U+FFFD, and a zero separates the parts of a key. Any other text is its own key, as in earlier releases.
        if ((_hasMark && !isScript) || ReadPieces().Any(piece => piece.AsSpan().ContainsAny('\uFFFD', '\0')))
        {
            file.Position = 0;
            Key = $"\uFFFD{Convert.ToHexStringLower(SHA256.HashData(file))}";
        }
    }

    public string FilePath => _path;

    /// <summary>Its content as UTF-8 without the rows of a large file, only good for finding keywords.</summary>
    public string Text { get; }

    /// <summary>What stands for its content in a cache key. It differs for all files that mean something different.</summary>
    public KeyPart Key { get; }

    /// <summary>Reads its whole content as UTF-8, in pieces that end with a line or a value where possible.</summary>
    public IEnumerable<string> ReadPieces()
    {
        using var reader = new StreamReader(OpenContent(), new UTF8Encoding(), detectEncodingFromByteOrderMarks: false);
        var buffer = new char[PieceLength];
        var length = reader.ReadBlock(buffer);
        while (length == buffer.Length)
        {
            var separator = buffer.AsSpan().LastIndexOfAny('\n', '\t', ',');
            var end = separator < 0 ? length : separator + 1;
            yield return new string(buffer, 0, end);
            length -= end;
            Array.Copy(buffer, end, buffer, 0, length);
            length += reader.ReadBlock(buffer.AsSpan(length));
        }

        yield return new string(buffer, 0, length);
    }

    private void CopyTo(Stream target)
    {
        using var content = OpenContent();
        content.CopyTo(target);
    }

    private FileStream OpenContent()
    {
        var file = File.OpenRead(_path);
        file.Position = _hasMark ? Encoding.UTF8.Preamble.Length : 0;
        return file;
    }
}
