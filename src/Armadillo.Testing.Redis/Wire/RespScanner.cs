using System.Globalization;
using System.Text;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Redis.Wire;

/// <summary>
/// Finds the values of one direction in RESP2 or RESP3, and keeps the first strings of each.
/// See https://redis.io/docs/latest/develop/reference/protocol-spec/.
/// </summary>
internal sealed class RespScanner
{
    /// <summary>The number of strings that are kept of a value.</summary>
    public const int MaxStrings = 12;

    private const int MaxStringLength = 200;
    private const int MaxFurtherStrings = 10_000;

    private readonly ByteScanner _scanner = new();
    private readonly List<string> _strings = [];
    private readonly List<string> _furtherStrings = [];
    private readonly List<RespHead> _elements = [];

    /// <summary>The number of elements that the value still lacks, at any depth.</summary>
    private long _missing;
    private long? _blockLength;

    /// <summary>The number of elements of the outermost array that have not begun.</summary>
    private long _missingElements;

    /// <summary>The first character of the value, for example <c>*</c> for an array.</summary>
    public char Type { get; private set; }

    /// <summary>The rest of its first line: a length, or the content of a simple value.</summary>
    public string Header { get; private set; } = "";

    /// <summary>The beginnings of its first bulk strings.</summary>
    public IReadOnlyList<string> Strings => _strings;

    /// <summary>Whether it also keeps the <see cref="FurtherStrings"/>. Default: no.</summary>
    public bool KeepsFurtherStrings { get; set; }

    /// <summary>The beginnings of the bulk strings that follow <see cref="Strings"/>.</summary>
    public IReadOnlyList<string> FurtherStrings => _furtherStrings;

    /// <summary>How many of the <see cref="Elements"/> it keeps. Default: none.</summary>
    public int MaxElements { get; set; }

    /// <summary>The first lines of the elements, if the value is an array.</summary>
    public IReadOnlyList<RespHead> Elements => _elements;

    /// <summary>Whether a value has been begun, and its end has not arrived yet.</summary>
    public bool IsIncomplete => _missing > 0 || _scanner.IsIncomplete;

    /// <summary>The text of the script, if the value is a command with one.</summary>
    public byte[]? Script { get; private set; }

    public bool TryRead(ref ReadOnlySpan<byte> data)
    {
        do
        {
            if (_blockLength is null && !TryReadLine(ref data))
            {
                return false;
            }

            if (_blockLength is { } length)
            {
                if (!_scanner.TryReadBlock(ref data, length + "\r\n".Length))
                {
                    return false;
                }

                _blockLength = null;
                if (IsBeforeScript())
                {
                    Script = _scanner.Kept[..(int)Math.Min(length, _scanner.Kept.Length)].ToArray();
                }

                Keep(_scanner.Kept[..(int)Math.Min(length, MaxStringLength)]);
            }
        }
        while (--_missing > 0);

        return true;
    }

    private static long ParseLength(string text) => long.TryParse(text, CultureInfo.InvariantCulture, out var length)
        ? length
        : throw new InvalidDataException("a value has an invalid length");

    private void Keep(ReadOnlySpan<byte> beginning)
    {
        if (_strings.Count < MaxStrings)
        {
            _strings.Add(Encoding.UTF8.GetString(beginning));
        }
        else if (KeepsFurtherStrings && _furtherStrings.Count < MaxFurtherStrings)
        {
            _furtherStrings.Add(Encoding.UTF8.GetString(beginning));
        }
    }

    private bool IsBeforeScript() => _strings switch
    {
        [var command] => Ascii.EqualsIgnoreCase(command, "EVAL"),
        [var command, var verb] => Ascii.EqualsIgnoreCase(command, "SCRIPT") && Ascii.EqualsIgnoreCase(verb, "LOAD"),
        _ => false,
    };

    private bool TryReadLine(ref ReadOnlySpan<byte> data)
    {
        var isComplete = _scanner.TryReadLine(ref data);
        if (_scanner.Kept is [var first, ..] && !"+-:$*_#,(!=%~>"u8.Contains(first))
        {
            throw new InvalidDataException(first == 0x16 ? "it uses TLS" : "it uses inline commands or attributes");
        }

        if (!isComplete)
        {
            return false;
        }

        var type = (char)_scanner.Kept[0];
        var text = Encoding.UTF8.GetString(_scanner.Kept[1..Math.Min(_scanner.Kept.Length, MaxStringLength)]).TrimEnd();
        if (_missing == 0)
        {
            (Type, Header, Script, _missing) = (type, text, null, 1);
            _strings.Clear();
            _furtherStrings.Clear();
            _elements.Clear();
            _missingElements = type == '*' ? ParseLength(text) : 0;
        }
        else if (_missing == _missingElements && _elements.Count < MaxElements)
        {
            _elements.Add(new RespHead(type, text));
            _missingElements--;
        }

        switch (type)
        {
            case '$' or '!' or '=' when ParseLength(text) is >= 0 and var length:
                _blockLength = length;
                break;
            case '*' or '~' or '>':
                _missing += Math.Max(0, ParseLength(text));
                break;
            case '%':
                _missing += 2 * ParseLength(text);
                break;
        }

        return true;
    }
}
