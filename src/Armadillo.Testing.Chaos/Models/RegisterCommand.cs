using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos;

/// <summary>The input of <see cref="Model.Register"/>. A value of <see langword="null"/> means that the key is absent.</summary>
/// <param name="Action">The action of the command.</param>
/// <param name="Key">The register.</param>
/// <param name="Value">The new value.</param>
/// <param name="Expected">The value that a compare-and-set replaces.</param>
public readonly record struct RegisterCommand(RegisterAction Action, string Key, string? Value, string? Expected)
{
    /// <summary>Reads a key. Its output is <see cref="RegisterResult.Found"/>.</summary>
    public static RegisterCommand Read(string key) => new(RegisterAction.Read, key, null, null);

    /// <summary>Writes a key, or deletes it with <see langword="null"/>. Its output is <see cref="RegisterResult.Applied"/>.</summary>
    public static RegisterCommand Write(string key, string? value) => new(RegisterAction.Write, key, value, null);

    /// <summary>
    /// Writes a key if it has the expected value. Its output is <see cref="RegisterResult.Applied"/> or
    /// <see cref="RegisterResult.Mismatch"/>; either way the operation has succeeded.
    /// </summary>
    public static RegisterCommand CompareAndSet(string key, string? expected, string? value) =>
        new(RegisterAction.CompareAndSet, key, value, expected);

    /// <inheritdoc/>
    public override string ToString() => Action switch
    {
        RegisterAction.Read => $"read {Key}",
        RegisterAction.Write => $"write {Key} = {ValueText.Format(Value)}",
        _ => $"compare-and-set {Key} from {ValueText.Format(Expected)} to {ValueText.Format(Value)}",
    };
}
