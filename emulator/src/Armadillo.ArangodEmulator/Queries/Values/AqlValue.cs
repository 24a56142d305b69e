using Armadillo.ArangodEmulator.Queries.Errors;

namespace Armadillo.ArangodEmulator.Queries.Values;

/// <summary>The types of AQL, in their sort order.</summary>
internal enum AqlType
{
    Null,
    Bool,
    Number,
    String,
    Array,
    Object,
}

/// <summary>An immutable value of AQL. The default is null.</summary>
internal readonly struct AqlValue
{
    /// <summary>What every value counts for the memory limit, in bytes, beside its content.</summary>
    public const int BaseSize = 16;

    /// <summary>The most bytes that one value, and one query, may hold. It keeps a runaway query from exhausting the machine.</summary>
    public const int MaxSize = 512 * 1024 * 1024;

    /// <summary>Up to here, a double holds every integer.</summary>
    private const long MaxExactInteger = 1L << 53;

    private readonly object? _reference;

    private AqlValue(AqlType type, double number, object? reference)
    {
        Type = type;
        Number = number;
        _reference = reference;
    }

    public static AqlValue Null => default;

    public AqlType Type { get; }

    public bool IsNull => Type == AqlType.Null;

    public bool IsBool => Type == AqlType.Bool;

    public bool IsNumber => Type == AqlType.Number;

    /// <summary>The value of a number, 1 for true, and otherwise 0.</summary>
    public double Number { get; }

    /// <summary>The exact value of an integer of up to 64 bits; otherwise null.</summary>
    public Int128? Integer
    {
        get
        {
            if (_reference is Int128 exact)
            {
                return exact;
            }

            return IsNumber && double.IsInteger(Number) && Math.Abs(Number) <= MaxExactInteger ? (long)Number : null;
        }
    }

    public string? AsString => _reference as string;

    public AqlArray? AsArray => _reference as AqlArray;

    public AqlObject? AsObject => _reference as AqlObject;

    public bool IsTrue => Type switch
    {
        AqlType.String => AsString!.Length > 0,
        AqlType.Array or AqlType.Object => true,
        _ => Number != 0,
    };

    public string TypeName => Type.ToString().ToLowerInvariant();

    /// <summary>Bytes, for the memory limit.</summary>
    public long Size => BaseSize + (AsString?.Length ?? (_reference as Compound)?.Size ?? 0);

    /// <summary>Levels of arrays and objects.</summary>
    public int Depth => (_reference as Compound)?.Depth ?? 0;

    /// <summary>The attribute of an object; null if there is none, or if this is not an object.</summary>
    public AqlValue this[string attribute] => AsObject is { } attributes && attributes.TryGet(attribute, out var value) ? value : Null;

    public static implicit operator AqlValue(bool value) => new(AqlType.Bool, value ? 1 : 0, null);

    /// <summary>AQL has neither infinity nor NaN, so they become null.</summary>
    public static implicit operator AqlValue(double value) => double.IsFinite(value) ? new(AqlType.Number, value, null) : Null;

    public static implicit operator AqlValue(long value) => FromInteger(value);

    public static implicit operator AqlValue(string? value)
    {
        if (value?.Length > MaxSize)
        {
            throw QueryError.TooMuchMemory();
        }

        return value is null ? Null : new(AqlType.String, 0, value);
    }

    public static implicit operator AqlValue(Compound value) => new(value is AqlArray ? AqlType.Array : AqlType.Object, 0, value);

    public static AqlValue FromInteger(Int128 value)
    {
        var needsAllDigits = Int128.Abs(value) > MaxExactInteger && value >= long.MinValue && value <= ulong.MaxValue;
        return new AqlValue(AqlType.Number, (double)value, needsAllDigits ? value : null);
    }

    public static AqlValue Array(IEnumerable<AqlValue> items) => new AqlArray(items);

    public static AqlValue Array(IEnumerable<string> items) => new AqlArray(items.Select(static item => (AqlValue)item));

    /// <summary>Creates an object. Of attributes with the same name, the first one counts.</summary>
    public static AqlValue Object(params IEnumerable<(string Name, AqlValue Value)> attributes) => new ComputedObject(attributes);

    /// <summary>Returns whether both values refer to the same memory.</summary>
    public bool SharesContentWith(AqlValue other) => ReferenceEquals(_reference, other._reference);
}
