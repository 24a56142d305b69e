using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.MigrationFolders.Scripts;

/// <summary>
/// Finds the parts of a script that tell its readers nothing new: the data of <c>COPY</c>, and rows and data statements that differ from
/// an earlier one only in their values. A comment or any other statement ends such a run, because a section may begin there.
/// </summary>
internal sealed partial class RowScanner
{
    /// <summary>Neither PostgreSQL nor MariaDB nor MySQL accepts a longer message.</summary>
    public const long MaxStatementLength = 1L << 30;

    private const int LongValueLength = 4 * ScriptCursor.Lookahead;
    private const int MinOmittedLength = 100;

    /// <summary>With <c>SELECT</c>, pg_dump writes large objects.</summary>
    private static readonly string[] _dataVerbs = ["INSERT", "REPLACE", "UPDATE", "DELETE", "SELECT"];

    private readonly ScriptCursor _cursor;
    private readonly ScriptTokens _tokens;
    private readonly List<Omission> _omissions = [];
    private HashSet<ulong> _shapes = [];
    private ScriptPosition _lastSemicolon;

    public RowScanner(Stream script, SqlDialect dialect, Regex? placeholder)
    {
        _cursor = new ScriptCursor(script);
        _tokens = new ScriptTokens(_cursor, dialect, placeholder);
    }

    public long StatementLimit { get; init; } = MaxStatementLength;

    /// <summary>How far the script has been read.</summary>
    public ScriptPosition Position => _cursor.Position;

    /// <summary>Reads the whole script, and returns its omissions in ascending order.</summary>
    /// <exception cref="InvalidDataException">A statement is too long.</exception>
    public List<Omission> Scan()
    {
        while (true)
        {
            var start = Position;
            var token = _tokens.Read();
            if (token == ScriptToken.End)
            {
                return _omissions.FindAll(omission => omission.Length >= MinOmittedLength);
            }

            if (token == ScriptToken.Code && Array.Exists(_dataVerbs, _tokens.Is))
            {
                ReadDataStatement(start);
            }
            else if (token != ScriptToken.Space || _tokens.IsSignificant)
            {
                _shapes = [];
                if (ReadOther(token, start))
                {
                    ReadCopyData();
                }
            }
        }
    }

    /// <summary>Adds a token to a shape, which is an FNV-1a hash.</summary>
    private static ulong Mix(ulong shape, ReadOnlySpan<byte> token)
    {
        const ulong Prime = 1099511628211;
        foreach (var value in token)
        {
            shape = unchecked((shape ^ value) * Prime);
        }

        return unchecked((shape ^ ' ') * Prime);
    }

    /// <summary>Reads the rest of anything but a data statement, and returns whether the data of <c>COPY</c> follows.</summary>
    private bool ReadOther(ScriptToken token, ScriptPosition start)
    {
        if (token is ScriptToken.Command or ScriptToken.Comment or ScriptToken.Space)
        {
            return token == ScriptToken.Command && CopyCommand().IsMatch(Encoding.Latin1.GetString(_tokens.Text));
        }

        var isCopy = _tokens.Is("COPY");
        var (followsFrom, readsInput) = (false, false);
        for (; token is not (ScriptToken.End or ScriptToken.Command) && !_tokens.Is(';'); token = _tokens.Read())
        {
            if (token == ScriptToken.Code)
            {
                readsInput |= followsFrom && _tokens.Is("STDIN");
                followsFrom = _tokens.Is("FROM");
            }
        }

        ThrowIfTooLong(start);
        return isCopy && readsInput;
    }

    private void ReadCopyData()
    {
        _tokens.ReadLine();
        ScriptPosition? runStart = null;
        while (!_cursor.Peek().IsEmpty)
        {
            _cursor.Skip(1);
            var start = Position;
            var isEnd = _cursor.Peek().StartsWith(@"\."u8);
            var mayBeMarker = _cursor.Peek().TrimStart(" \t"u8).StartsWith("--"u8);
            _tokens.ReadLine();
            ThrowIfTooLong(start);
            if (isEnd)
            {
                return;
            }

            if (mayBeMarker || _tokens.IsSignificant)
            {
                runStart = null;
            }
            else
            {
                runStart ??= start;
                Omit(runStart.Value, Position);
            }
        }
    }

    private void ReadDataStatement(ScriptPosition start)
    {
        var part = new Part(Mix(0, _tokens.Text), IsNew: false);
        var depth = 0;
        while (true)
        {
            var position = Position;
            var token = ReadInto(ref part, ref depth);
            if (token is ScriptToken.End or ScriptToken.Command || _tokens.Is(';'))
            {
                ThrowIfTooLong(start);
                if (!part.IsNew && token == ScriptToken.Code && _shapes.Contains(part.Shape))
                {
                    Omit(_lastSemicolon, position);
                }

                if (token == ScriptToken.Code)
                {
                    _shapes.Add(part.Shape);
                }

                _lastSemicolon = position;
                return;
            }

            if (depth == 0 && _tokens.Is(')'))
            {
                part.IsNew |= ReadFurtherRows(part.Shape);
            }
        }
    }

    /// <summary>Reads each <c>, (...)</c> that follows, and returns whether one of them stays in the text.</summary>
    private bool ReadFurtherRows(ulong statementShape)
    {
        var hasNewRow = false;
        while (_cursor.Peek().TrimStart(" \t\r\n"u8) is [(byte)',', .. var rest] && rest.TrimStart(" \t\r\n"u8).StartsWith("("u8))
        {
            var start = Position;
            var row = new Part(statementShape, IsNew: false);
            var depth = 0;
            do
            {
                if (_cursor.Peek() is [] or [(byte)';', ..])
                {
                    return true;
                }

                ReadInto(ref row, ref depth);
            }
            while (depth > 0 || !_tokens.Is(')'));

            if (_shapes.Add(row.Shape) || row.IsNew)
            {
                hasNewRow = true;
            }
            else
            {
                Omit(start, Position);
            }
        }

        return hasNewRow;
    }

    private ScriptToken ReadInto(ref Part part, ref int depth)
    {
        var start = Position;
        var token = _tokens.Read();
        part.IsNew |= _tokens.IsSignificant;
        switch (token)
        {
            case ScriptToken.Comment or ScriptToken.Command:
                part.IsNew = true;
                _shapes = [];
                break;
            case ScriptToken.Value when !_tokens.IsSignificant && Position.Offset - start.Offset > LongValueLength:
                Omit(start, Position);
                break;
            case ScriptToken.Code when !IsPartOfNumber():
                part.Shape = Mix(part.Shape, _tokens.Text);
                depth += (char)_tokens.Text[0] switch { '(' => 1, ')' => -1, _ => 0 };
                break;
        }

        return token;
    }

    private bool IsPartOfNumber() => (char)_tokens.Text[0] is '-' or '+' or '.' && _cursor.Peek() is [>= (byte)'0' and <= (byte)'9', ..];

    /// <summary>Adds an omission in place of those within it, and joins it to one that ends at its start.</summary>
    private void Omit(ScriptPosition start, ScriptPosition end)
    {
        while (_omissions is [.., var inner] && inner.Offset >= start.Offset)
        {
            _omissions.RemoveAt(_omissions.Count - 1);
        }

        var omission = new Omission(start.Offset, end.Offset - start.Offset, end.Lines - start.Lines);
        if (_omissions is [.., var last] && last.End == start.Offset)
        {
            _omissions[^1] = new Omission(last.Offset, last.Length + omission.Length, last.Lines + omission.Lines);
        }
        else
        {
            _omissions.Add(omission);
        }
    }

    private void ThrowIfTooLong(ScriptPosition start)
    {
        if (Position.Offset - start.Offset > StatementLimit)
        {
            throw new InvalidDataException(
                $"line {start.Lines + 1}: the statement or row is longer than {StatementLimit >> 20} MiB, which the server does not "
                + "accept. Split it, or look for a quote that is not closed.");
        }
    }

    [GeneratedRegex(@"\A\\copy\s.*\sfrom\s+stdin\b", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex CopyCommand();

    /// <summary>A statement or a row, as far as it has been read.</summary>
    /// <param name="Shape">A hash of its tokens without the values.</param>
    /// <param name="IsNew">Whether it stays in the text even if its shape is known.</param>
    private record struct Part(ulong Shape, bool IsNew);
}
