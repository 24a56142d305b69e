using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos;

/// <summary>One step of a transaction: it appends a value to the list of a key, or reads that list.</summary>
/// <param name="Key">The list.</param>
/// <param name="Appended">The value that is appended, which must be unique for the key, or <see langword="null"/> for a read.</param>
/// <param name="Values">
/// The values that a read found. They are <see langword="null"/> in the input of a transaction, and for an append.
/// </param>
public readonly record struct ListAppendStep(string Key, int? Appended, IReadOnlyList<int>? Values)
{
    /// <summary>Creates a step that appends a value.</summary>
    public static ListAppendStep Append(string key, int value) => new(key, value, Values: null);

    /// <summary>Creates a read for the input of a transaction, or with its values for the output.</summary>
    public static ListAppendStep Read(string key, IReadOnlyList<int>? values = null) => new(key, Appended: null, values);

    /// <inheritdoc/>
    public override string ToString()
    {
        if (Appended is { } value)
        {
            return $"append {ValueText.Format(value)} to {Key}";
        }

        return Values is null ? $"read {Key}" : $"read {Key} = {ValueText.Format(Values)}";
    }
}
