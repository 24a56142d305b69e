using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos;

/// <summary>The input of an operation of a set workload. The output of a read is an array of strings.</summary>
/// <param name="Action">Either <c>add</c> or <c>read</c>.</param>
/// <param name="Value">The value that is added, or <see langword="null"/> for a read.</param>
public readonly record struct ChaosSetCommand(string Action, string? Value)
{
    internal const string Add = "add";
    internal const string Read = "read";

    /// <summary>The server that is read, if the workload reads each server.</summary>
    public string? Server { get; init; }

    /// <inheritdoc/>
    public override string ToString()
    {
        if (Value is not null)
        {
            return $"{Action} {ValueText.Format(Value)}";
        }

        return Server is null ? Action : $"{Action} from {Server}";
    }
}
