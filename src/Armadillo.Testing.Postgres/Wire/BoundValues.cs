using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Postgres.Wire;

/// <summary>Reads the parameters of a Bind message.</summary>
internal static class BoundValues
{
    private const int MaxValues = 2000;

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

    /// <summary>Returns the values of a Bind message, as far as its beginning has them.</summary>
    /// <param name="typeList">A result of <see cref="ReadTypes"/>.</param>
    /// <param name="bind">The message after the name of the statement. Its end may be missing.</param>
    public static List<StatementValue> Read(string typeList, ReadOnlySpan<byte> bind)
    {
        var types = typeList.Split(',');
        var values = new List<StatementValue>();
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
                values.Add(new StatementValue("NULL"));
            }
            else
            {
                values.Add(isBinary ? Decode(types.ElementAtOrDefault(values.Count), value) : DecodeString(value));
            }
        }

        return values;
    }

    /// <summary>The OIDs are those of pg_type.dat.</summary>
    private static StatementValue Decode(string? type, ReadOnlySpan<byte> value) => (type, value.Length) switch
    {
        ("16", 1) => new(value[0] == 0 ? "false" : "true"),
        ("21", 2) => new(BinaryPrimitives.ReadInt16BigEndian(value).ToString(CultureInfo.InvariantCulture)),
        ("23", 4) => new(BinaryPrimitives.ReadInt32BigEndian(value).ToString(CultureInfo.InvariantCulture)),
        ("20", 8) => new(BinaryPrimitives.ReadInt64BigEndian(value).ToString(CultureInfo.InvariantCulture)),
        ("701", 8) => new(BinaryPrimitives.ReadDoubleBigEndian(value).ToString(CultureInfo.InvariantCulture)),
        ("1700", >= 8 and <= 24) => new(DecodeNumeric(value)),
        ("2950", 16) => new($"{new Guid(value, bigEndian: true)}") { IsString = true },
        ("19" or "25" or "114" or "1042" or "1043", _) => DecodeString(value),
        ("3802", > 0) => DecodeString(value[1..]),
        _ => StatementValue.Unknown,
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

    private static StatementValue DecodeString(ReadOnlySpan<byte> value) => new(Encoding.UTF8.GetString(value)) { IsString = true };
}
