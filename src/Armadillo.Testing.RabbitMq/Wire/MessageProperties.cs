using System.Buffers.Binary;
using System.Globalization;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.RabbitMq.Protocol;

namespace Armadillo.Testing.RabbitMq.Wire;

/// <summary>
/// Decodes the properties of a message. The types in tables are those of https://www.rabbitmq.com/amqp-0-9-1-errata#section_3.
/// </summary>
internal static class MessageProperties
{
    private const string Prefix = "properties";
    private const int MaxDepth = 32;

    /// <summary>In the order of their flags, from the highest bit.</summary>
    private static readonly string[] _names =
    [
        "content-type", "content-encoding", "headers", "delivery-mode", "priority", "correlation-id", "reply-to", "expiration",
        "message-id", "timestamp", "type", "user-id", "app-id", "cluster-id",
    ];

    /// <summary>Returns a header for each property that is set; one with all bytes when they cannot be decoded.</summary>
    /// <param name="encoded">The flags and the properties.</param>
    public static List<KeyValuePair<string, string>> Read(ReadOnlySpan<byte> encoded)
    {
        try
        {
            return Decode(new AmqpFields(encoded.ToArray()));
        }
        catch (Exception e) when (e is ArgumentOutOfRangeException or InvalidDataException)
        {
            return [KeyValuePair.Create(Prefix, ContentBuffer.ToText(encoded))];
        }
    }

    private static List<KeyValuePair<string, string>> Decode(AmqpFields fields)
    {
        var flags = fields.ReadShort();
        var headers = new List<KeyValuePair<string, string>>();
        foreach (var name in _names.Where((_, index) => (flags & (0x8000 >> index)) != 0))
        {
            if (name == "headers")
            {
                var entries = ReadTable(fields, depth: 0);
                headers.AddRange(entries.Select(entry => KeyValuePair.Create($"{Prefix}.headers.{entry.Name}", entry.Value)));
                continue;
            }

            var value = name switch
            {
                "delivery-mode" or "priority" => Format(fields.Read(1)[0]),
                "timestamp" => Format(BinaryPrimitives.ReadInt64BigEndian(fields.Read(8))),
                _ => ContentBuffer.ToText(fields.Read(fields.Read(1)[0])),
            };
            headers.Add(KeyValuePair.Create($"{Prefix}.{name}", value));
        }

        return fields.IsEmpty ? headers : throw new InvalidDataException("The message has unknown properties.");
    }

    /// <summary>The order of the entries means nothing, so they are sorted.</summary>
    private static List<(string Name, string Value)> ReadTable(AmqpFields fields, int depth)
    {
        var table = fields.ReadNested();
        var entries = new List<(string Name, string Value)>();
        while (!table.IsEmpty)
        {
            entries.Add((table.ReadShortString(), ReadValue(table, depth + 1)));
        }

        return [.. entries.OrderBy(entry => entry.Name, StringComparer.Ordinal)];
    }

    private static List<string> ReadArray(AmqpFields fields, int depth)
    {
        var array = fields.ReadNested();
        var values = new List<string>();
        while (!array.IsEmpty)
        {
            values.Add(ReadValue(array, depth + 1));
        }

        return values;
    }

    private static string ReadValue(AmqpFields fields, int depth) => (char)fields.Read(1)[0] switch
    {
        _ when depth > MaxDepth => throw new InvalidDataException("The headers are nested too deeply."),
        't' => fields.Read(1)[0] == 0 ? "false" : "true",
        'b' => Format((sbyte)fields.Read(1)[0]),
        'B' => Format(fields.Read(1)[0]),
        's' => Format((short)fields.ReadShort()),
        'u' => Format(fields.ReadShort()),
        'I' => Format(fields.ReadLong()),
        'i' => Format((uint)fields.ReadLong()),
        'l' or 'L' or 'T' => Format(BinaryPrimitives.ReadInt64BigEndian(fields.Read(8))),
        'f' => Format(BinaryPrimitives.ReadSingleBigEndian(fields.Read(4))),
        'd' => Format(BinaryPrimitives.ReadDoubleBigEndian(fields.Read(8))),
        'D' => ReadDecimal(fields),
        'S' or 'x' => ContentBuffer.ToText(fields.Read(fields.ReadLong())),
        'A' => $"[{string.Join(", ", ReadArray(fields, depth))}]",
        'F' => $"{{{string.Join(", ", ReadTable(fields, depth).Select(entry => $"{entry.Name}: {entry.Value}"))}}}",
        'V' => "null",
        _ => throw new InvalidDataException("A header has an unknown type."),
    };

    /// <summary>The .NET client writes the sign as the highest bit of the digits.</summary>
    private static string ReadDecimal(AmqpFields fields)
    {
        var scale = fields.Read(1)[0];
        var digits = fields.ReadLong();
        return Format(new decimal(digits & int.MaxValue, 0, 0, isNegative: digits < 0, scale));
    }

    private static string Format(IFormattable number) => number.ToString(format: null, CultureInfo.InvariantCulture);
}
