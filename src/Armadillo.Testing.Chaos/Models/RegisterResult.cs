using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos;

/// <summary>The output of <see cref="Model.Register"/>.</summary>
/// <param name="Value">The value that a read found.</param>
/// <param name="IsApplied">Whether a write or compare-and-set replaced the value. It is <see langword="null"/> for a read.</param>
public readonly record struct RegisterResult(string? Value, bool? IsApplied)
{
    /// <summary>The value was replaced.</summary>
    public static RegisterResult Applied => new(null, true);

    /// <summary>A compare-and-set has found another value than the expected one.</summary>
    public static RegisterResult Mismatch => new(null, false);

    /// <summary>Returns the output of a read; with <see langword="null"/>, that of a key which is absent.</summary>
    public static RegisterResult Found(string? value) => new(value, null);

    /// <inheritdoc/>
    public override string ToString() => IsApplied switch
    {
        true => "ok",
        false => "mismatch",
        null => ValueText.Format(Value),
    };
}
