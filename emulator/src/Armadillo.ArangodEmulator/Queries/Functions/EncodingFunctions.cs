using System.Buffers.Binary;
using System.Globalization;
using System.Numerics;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Functions;

/// <summary>Hashes, encodes and generates strings.</summary>
internal static class EncodingFunctions
{
    private const int MaxTokenLength = 65536;

    public static AqlFunction? Find(string name) => name switch
    {
        "MD5" => Hashing(HashAlgorithmName.MD5),
        "SHA1" => Hashing(HashAlgorithmName.SHA1),
        "SHA256" => Hashing(HashAlgorithmName.SHA256),
        "SHA512" => Hashing(HashAlgorithmName.SHA512),
        "CRC32" => OfBytes(Crc32),
        "FNV64" => OfBytes(Fnv64),
        "TO_BASE64" => OfBytes(Convert.ToBase64String),
        "TO_HEX" => OfBytes(Convert.ToHexStringLower),
        "ENCODE_URI_COMPONENT" => OfBytes(static bytes => string.Concat(bytes.Select(EncodeUriByte))),
        "TO_CHAR" => new(1, 1, ToChar),
        "JSON_STRINGIFY" => AqlFunction.Unary(static value => value.ToJsonText()),
        "JSON_PARSE" => new(1, 1, ParseJson),
        "IS_IPV4" => AqlFunction.Unary(static value => ParseIPv4(value) is not null),
        "IPV4_TO_NUMBER" => new(1, 1, static call => ParseIPv4(call[0]) is { } address ? address : call.InvalidArgument()),
        "IPV4_FROM_NUMBER" => new(1, 1, FormatIPv4),
        "UUID" => new(0, 0, static _ => Guid.NewGuid().ToString()) { IsDeterministic = false },
        "RANDOM_TOKEN" => new(1, 1, RandomToken) { IsDeterministic = false },
        _ => null,
    };

    private static AqlFunction OfBytes(Func<byte[], string> encode) =>
        AqlFunction.Unary(value => encode(Encoding.UTF8.GetBytes(value.ToText())));

    private static AqlFunction Hashing(HashAlgorithmName algorithm) =>
        OfBytes(bytes => Convert.ToHexStringLower(CryptographicOperations.HashData(algorithm, bytes)));

    private static string Crc32(byte[] bytes) =>
        (~bytes.Aggregate(uint.MaxValue, BitOperations.Crc32C)).ToString("X", CultureInfo.InvariantCulture);

    private static string Fnv64(byte[] bytes)
    {
        const ulong OffsetBasis = 0xcbf29ce484222325;
        const ulong Prime = 0x100000001b3;
        return bytes.Aggregate(OffsetBasis, static (hash, next) => (hash ^ next) * Prime).ToString("X", CultureInfo.InvariantCulture);
    }

    private static string EncodeUriByte(byte value)
    {
        var character = (char)value;
        var isUnreserved = char.IsAsciiLetterOrDigit(character) || "-_.!~*'()".Contains(character, StringComparison.Ordinal);
        return isUnreserved ? character.ToString() : $"%{value:X2}";
    }

    private static AqlValue ToChar(Call call)
    {
        var codePoint = call[0].ToPosition();
        if (!call[0].IsNumber || codePoint < 0)
        {
            return call.InvalidArgument();
        }

        if (!Rune.IsValid(codePoint))
        {
            throw QueryError.Refusal("TO_CHAR() of a number that is not a Unicode scalar value");
        }

        return char.ConvertFromUtf32(codePoint);
    }

    private static AqlValue ParseJson(Call call)
    {
        if (call[0].AsString is not { } text)
        {
            return call.InvalidArgument();
        }

        try
        {
            using var document = JsonDocument.Parse(text, new JsonDocumentOptions { MaxDepth = Compound.MaxDepth });
            return FromElement(document.RootElement);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // Half of a surrogate pair is found only when its string is read.
            return call.InvalidArgument();
        }
    }

    private static AqlValue FromElement(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.Object => AqlValue.Object(element.EnumerateObject().Select(static pair => (pair.Name, FromElement(pair.Value)))),
        JsonValueKind.Array => AqlValue.Array(element.EnumerateArray().Select(FromElement)),
        _ => JsonValues.FromJson(System.Text.Json.Nodes.JsonValue.Create(element)),
    };

    private static long? ParseIPv4(AqlValue value)
    {
        if (value.AsString?.Split('.') is not { Length: 4 } octets)
        {
            return null;
        }

        var address = 0L;
        foreach (var octet in octets)
        {
            if (octet is ['0', _, ..] || !byte.TryParse(octet, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            {
                return null;
            }

            address = (address << 8) + number;
        }

        return address;
    }

    private static AqlValue FormatIPv4(Call call)
    {
        if (!call[0].IsNumber || call[0].ToInteger() is < 0 or > uint.MaxValue)
        {
            return call.InvalidArgument();
        }

        var octets = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(octets, (uint)call[0].ToInteger());
        return string.Join('.', octets);
    }

    private static AqlValue RandomToken(Call call)
    {
        var length = call[0].ToPosition();
        if (length is < 0 or > MaxTokenLength)
        {
            throw call.InvalidArgumentError();
        }

        return Random.Shared.GetString("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789", length);
    }
}
