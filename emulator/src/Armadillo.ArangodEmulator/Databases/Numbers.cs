using System.Text.Json;
using System.Text.Json.Nodes;

namespace Armadillo.ArangodEmulator.Databases;

/// <summary>Numbers of JSON by their exact values: whole ones have up to 64 bits, of which a double holds 53.</summary>
internal static class Numbers
{
    // Beyond this every double is whole, and no other number of JSON is near.
    private const double Limit = 1e30;

    public static int Compare(JsonValue? left, JsonValue? right) =>
        Whole(left) is { } l && Whole(right) is { } r ? l.CompareTo(r) : Real(left).CompareTo(Real(right));

    /// <summary>Zero for what is no number. Numbers come from JSON, from literals and from arithmetic, each kept in another way.</summary>
    public static double Real(JsonValue? value) => value is null ? 0
        : value.TryGetValue<double>(out var real) ? real
        : (double)(Whole(value) ?? 0);

    /// <summary>Equal numbers have equal texts: 1 and 1.0 are the same value.</summary>
    public static JsonNode Canonical(JsonValue number) => Whole(number) switch
    {
        { } whole when whole >= long.MinValue && whole <= long.MaxValue => JsonValue.Create((long)whole),
        { } whole when whole > long.MaxValue && whole <= ulong.MaxValue => JsonValue.Create((ulong)whole),
        _ => JsonValue.Create(Real(number)),
    };

    /// <summary>Null for a number with a fraction, and for one that only a double can hold.</summary>
    public static Int128? Whole(JsonValue? value) => value is null ? null
        : value.TryGetValue<long>(out var signed) ? signed
        : value.TryGetValue<ulong>(out var unsigned) ? unsigned
        : value.TryGetValue<int>(out var small) ? small
        : value.TryGetValue<double>(out var real) && double.IsInteger(real) && Math.Abs(real) < Limit ? (Int128)real
        : null;

    /// <summary>Copies a value as arangod stores it: each number is a 64-bit integer or a double.</summary>
    /// <exception cref="DataError">A number is too large for a double.</exception>
    public static JsonNode? CanonicalCopy(JsonNode? node) => node switch
    {
        JsonObject attributes => new JsonObject(attributes.Select(static a => KeyValuePair.Create(a.Key, CanonicalCopy(a.Value)))),
        JsonArray items => new JsonArray([.. items.Select(CanonicalCopy)]),
        JsonValue number when number.GetValueKind() == JsonValueKind.Number =>
            double.IsFinite(Real(number)) ? Canonical(number) : throw new DataError(400, 600, "VPackError error: Number out of range"),
        _ => node?.DeepClone(),
    };
}
