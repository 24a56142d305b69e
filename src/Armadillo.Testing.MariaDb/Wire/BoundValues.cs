using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.MariaDb.Wire;

/// <summary>
/// Reads the parameters with which a client executes one prepared statement.
/// See https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_com_stmt_execute.html.
/// </summary>
/// <param name="count">The number of its placeholders.</param>
internal sealed partial class BoundValues(int count)
{
    /// <summary>The identifier of the statement, the flags and the number of iterations.</summary>
    private const int HeaderLength = 9;

    private const byte UnsignedFlag = 0x80;

    /// <summary>A client sends the types only when they change.</summary>
    private readonly List<(byte Type, bool IsUnsigned)> _types = [];

    /// <summary>The parameters whose values were sent ahead, and so are missing from the next command.</summary>
    private readonly HashSet<int> _sentAhead = [];

    /// <summary>The types of a command that a failure point has kept from the server; null when the server has the current ones.</summary>
    private byte[]? _withheldTypes;

    /// <summary>Counts the placeholders itself, for a client that executes a statement before the server has responded to it.</summary>
    public static BoundValues Of(string sql) => new(PlaceholderOrText().Matches(sql).Count(match => match.Value == "?"));

    /// <summary>Remembers the types of a COM_STMT_EXECUTE that the server does not get.</summary>
    /// <inheritdoc cref="AddWithheldTypes" path="/param"/>
    public void WithholdTypes(ReadOnlySpan<byte> command, bool hasAttributes)
    {
        if (count > 0 && FindTypes(command, hasAttributes) is var types && !command[types].IsEmpty)
        {
            _withheldTypes = command[types].ToArray();
        }
    }

    /// <summary>Returns a COM_STMT_EXECUTE with the types that its client believes the server to have; null when it needs none.</summary>
    /// <param name="command">The whole command after its first byte.</param>
    /// <param name="hasAttributes">Whether the connection has query attributes.</param>
    public byte[]? AddWithheldTypes(ReadOnlySpan<byte> command, bool hasAttributes)
    {
        if (_withheldTypes is not { } withheld)
        {
            return null;
        }

        _withheldTypes = null;
        var types = FindTypes(command, hasAttributes);
        return command[types].IsEmpty ? [.. command[..(types.Start.Value - 1)], 1, .. withheld, .. command[types.End..]] : null;
    }

    /// <summary>Notes a COM_STMT_SEND_LONG_DATA.</summary>
    public void AddLongData(int parameter) => _sentAhead.Add(parameter);

    /// <summary>Notes a COM_STMT_RESET.</summary>
    public void DiscardLongData() => _sentAhead.Clear();

    /// <summary>Returns the values, as far as the beginning of the command has them.</summary>
    /// <param name="command">A COM_STMT_EXECUTE after its first byte. Its end may be missing.</param>
    /// <param name="hasAttributes">Whether the connection has query attributes, which follow the parameters.</param>
    /// <param name="needsValues">Whether the values are wanted. Otherwise only their types are remembered.</param>
    public List<StatementValue> Read(ReadOnlySpan<byte> command, bool hasAttributes, bool needsValues)
    {
        var values = new List<StatementValue>();
        try
        {
            var rest = command[HeaderLength..];
            var nulls = count == 0 ? [] : TakeNullsAndTypes(ref rest, hasAttributes);
            for (var index = 0; needsValues && index < Math.Min(count, _types.Count); index++)
            {
                if (_sentAhead.Contains(index))
                {
                    values.Add(StatementValue.Unknown);
                }
                else
                {
                    var isNull = (nulls[index / 8] & (1 << (index % 8))) != 0;
                    values.Add(isNull ? new StatementValue("NULL") : TakeValue(ref rest, _types[index].Type, _types[index].IsUnsigned));
                }
            }
        }
        catch (Exception e) when (e is ArgumentOutOfRangeException or IndexOutOfRangeException)
        {
            // The command is longer than what was kept of it. The remaining values are unknown.
        }

        _sentAhead.Clear();
        return values;
    }

    [GeneratedRegex(@"\?|'(?:\\.|[^'\\])*'|""(?:\\.|[^""\\])*""|`[^`]*`|/\*.*?\*/|(?:#|--\s)[^\n]*", RegexOptions.Singleline)]
    private static partial Regex PlaceholderOrText();

    private static ReadOnlySpan<byte> Take(scoped ref ReadOnlySpan<byte> data, long length)
    {
        var taken = data[..(int)Math.Min(length, int.MaxValue)];
        data = data[taken.Length..];
        return taken;
    }

    private static StatementValue TakeValue(ref ReadOnlySpan<byte> data, byte type, bool isUnsigned) => type switch
    {
        0x01 => ToInteger(Take(ref data, 1), isUnsigned),
        0x02 or 0x0D => ToInteger(Take(ref data, 2), isUnsigned),
        0x03 or 0x09 => ToInteger(Take(ref data, 4), isUnsigned),
        0x08 => ToInteger(Take(ref data, 8), isUnsigned),
        0x04 => new(BinaryPrimitives.ReadSingleLittleEndian(Take(ref data, 4)).ToString(CultureInfo.InvariantCulture)),
        0x05 => new(BinaryPrimitives.ReadDoubleLittleEndian(Take(ref data, 8)).ToString(CultureInfo.InvariantCulture)),
        0x06 => new("NULL"),
        _ => Decode(Take(ref data, PacketScanner.TakeNumber(ref data)), type),
    };

    private static StatementValue ToInteger(ReadOnlySpan<byte> value, bool isUnsigned) =>
        new(new System.Numerics.BigInteger(value, isUnsigned).ToString(CultureInfo.InvariantCulture));

    /// <summary>Decodes a value that has its length before it.</summary>
    private static StatementValue Decode(ReadOnlySpan<byte> value, byte type) => type switch
    {
        0x00 or 0xF6 => new(Encoding.UTF8.GetString(value)),
        0x07 or 0x0A or 0x0C => new(DecodeTime(value)) { IsString = true },
        not 0x0B when Utf8.IsValid(value) => new(Encoding.UTF8.GetString(value)) { IsString = true },
        _ => StatementValue.Unknown,
    };

    /// <summary>A client leaves out the last fields if they are zero.</summary>
    private static string DecodeTime(ReadOnlySpan<byte> value)
    {
        byte[] time = [.. value, .. new byte[11]];
        var (year, microseconds) = (BinaryPrimitives.ReadUInt16LittleEndian(time), BinaryPrimitives.ReadUInt32LittleEndian(time.AsSpan(7)));
        return string.Create(
            CultureInfo.InvariantCulture, $"{year:D4}-{time[2]:D2}-{time[3]:D2} {time[4]:D2}:{time[5]:D2}:{time[6]:D2}.{microseconds:D6}");
    }

    /// <summary>Returns where the types are. The byte before them is zero if there are none.</summary>
    private Range FindTypes(ReadOnlySpan<byte> command, bool hasAttributes)
    {
        var rest = command[HeaderLength..];
        var total = hasAttributes ? PacketScanner.TakeNumber(ref rest) : count;
        Take(ref rest, (total + 7) / 8);
        var hasTypes = Take(ref rest, 1)[0] != 0;
        var start = command.Length - rest.Length;
        for (var index = 0; hasTypes && index < total; index++)
        {
            Take(ref rest, 2);
            if (hasAttributes)
            {
                Take(ref rest, PacketScanner.TakeNumber(ref rest));
            }
        }

        return start..(command.Length - rest.Length);
    }

    /// <returns>A bit for each parameter that says whether it is null.</returns>
    private ReadOnlySpan<byte> TakeNullsAndTypes(scoped ref ReadOnlySpan<byte> data, bool hasAttributes)
    {
        var total = hasAttributes ? PacketScanner.TakeNumber(ref data) : count;
        var nulls = Take(ref data, (total + 7) / 8);
        if (Take(ref data, 1)[0] == 0)
        {
            return nulls;
        }

        _types.Clear();
        for (var index = 0; index < total; index++)
        {
            var type = Take(ref data, 2);
            _types.Add((type[0], (type[1] & UnsignedFlag) != 0));
            if (hasAttributes)
            {
                Take(ref data, PacketScanner.TakeNumber(ref data));
            }
        }

        return nulls;
    }
}
