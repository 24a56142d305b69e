using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Postgres.Wire;

/// <summary>Puts the parameters of a Bind message into the text of their statement, for reports.</summary>
internal static partial class BoundValues
{
    private const int MaxLength = 200;
    private const int MaxValues = 100;

    /// <summary>Returns the type OIDs at the end of a Parse message, separated by commas.</summary>
    public static string ReadTypes(ReadOnlySpan<byte> rest)
    {
        var types = new List<int>();
        for (var offset = sizeof(short); offset + sizeof(int) <= rest.Length && types.Count < MaxValues; offset += sizeof(int))
        {
            types.Add(BinaryPrimitives.ReadInt32BigEndian(rest[offset..]));
        }

        return string.Join(',', types);
    }

    /// <summary>Returns a statement with the values that can be read in place of their parameters.</summary>
    /// <param name="sql">The statement.</param>
    /// <param name="types">A result of <see cref="ReadTypes"/>.</param>
    /// <param name="bind">The message after the name of the statement. Its end may be missing.</param>
    public static string Insert(string sql, string types, ReadOnlySpan<byte> bind)
    {
        var values = Read(types.Split(','), bind);
        return Parameter().Replace(sql, match =>
            values.ElementAtOrDefault(int.Parse(match.ValueSpan[1..], CultureInfo.InvariantCulture) - 1) ?? match.Value);
    }

    private static List<string?> Read(string[] types, ReadOnlySpan<byte> bind)
    {
        var values = new List<string?>();
        if (!BinaryPrimitives.TryReadUInt16BigEndian(bind, out var formatCount) || bind.Length < 2 * (formatCount + 2))
        {
            return values;
        }

        var formats = bind.Slice(sizeof(short), 2 * formatCount);
        var count = Math.Min(MaxValues, (int)BinaryPrimitives.ReadUInt16BigEndian(bind[(2 * (formatCount + 1))..]));
        var rest = bind[(2 * (formatCount + 2))..];
        while (values.Count < count && BinaryPrimitives.TryReadInt32BigEndian(rest, out var length) && length <= rest.Length - sizeof(int))
        {
            var value = rest.Slice(sizeof(int), Math.Max(0, length));
            var isBinary = formatCount > 0 && formats[(2 * Math.Min(values.Count, formatCount - 1)) + 1] == 1;
            rest = rest[(sizeof(int) + value.Length)..];
            if (length < 0)
            {
                values.Add("NULL");
            }
            else
            {
                values.Add(isBinary ? Decode(types.ElementAtOrDefault(values.Count), value) : Quote(value));
            }
        }

        return values;
    }

    /// <summary>The OIDs are those of pg_type.dat. Returns null for the other types.</summary>
    private static string? Decode(string? type, ReadOnlySpan<byte> value) => (type, value.Length) switch
    {
        ("16", 1) => value[0] == 0 ? "false" : "true",
        ("21", 2) => BinaryPrimitives.ReadInt16BigEndian(value).ToString(CultureInfo.InvariantCulture),
        ("23", 4) => BinaryPrimitives.ReadInt32BigEndian(value).ToString(CultureInfo.InvariantCulture),
        ("20", 8) => BinaryPrimitives.ReadInt64BigEndian(value).ToString(CultureInfo.InvariantCulture),
        ("701", 8) => BinaryPrimitives.ReadDoubleBigEndian(value).ToString(CultureInfo.InvariantCulture),
        ("1700", >= 8 and <= 24) => DecodeNumeric(value),
        ("2950", 16) => $"'{new Guid(value, bigEndian: true)}'",
        ("19" or "25" or "114" or "1042" or "1043", _) => Quote(value),
        ("3802", > 0) => Quote(value[1..]),
        _ => null,
    };

    /// <summary>After the number of digits come the weight of the first, the sign, the scale, and the digits to the base 10,000.</summary>
    private static string DecodeNumeric(ReadOnlySpan<byte> value)
    {
        var weight = BinaryPrimitives.ReadInt16BigEndian(value[2..]);
        var number = 0.0;
        for (var offset = 8; offset + sizeof(short) <= value.Length; offset += sizeof(short))
        {
            number += BinaryPrimitives.ReadInt16BigEndian(value[offset..]) * Math.Pow(10_000, weight--);
        }

        return (value[4] == 0x40 ? -number : number).ToString("G15", CultureInfo.InvariantCulture);
    }

    private static string Quote(ReadOnlySpan<byte> value)
    {
        var text = Encoding.UTF8.GetString(value[..Math.Min(value.Length, 8 * MaxLength)]);
        return $"'{RequestNames.Cut(text, MaxLength)}'";
    }

    [GeneratedRegex(@"\$[0-9]{1,5}\b")]
    private static partial Regex Parameter();
}
