using RegisterOperation =
    Armadillo.Testing.Chaos.Operation<Armadillo.Testing.Chaos.RegisterCommand, Armadillo.Testing.Chaos.RegisterResult>;

namespace Armadillo.Testing.Chaos.Models;

/// <summary>The behavior of a register with compare-and-set.</summary>
internal static class RegisterModel
{
    public static Model<string?, RegisterCommand, RegisterResult> Create() => new(initial: null, Step)
    {
        Key = static command => command.Key,
        IsReadOnly = static (command, result) =>
            command.Action == RegisterAction.Read || (command.Action == RegisterAction.CompareAndSet && result.IsApplied == false),
        Simplify = MergeUnobservedValues,
        HasFewStates = true,
        Shortcuts = new(UniqueValueCheck.Run, ListOutputs, HasSeen),
    };

    private static (string? State, RegisterResult Output) Step(string? state, RegisterCommand command) => command.Action switch
    {
        RegisterAction.Read => (state, RegisterResult.Found(state)),
        RegisterAction.CompareAndSet when command.Expected != state => (state, RegisterResult.Mismatch),
        _ => (command.Value, RegisterResult.Applied),
    };

    private static IEnumerable<RegisterResult> ListOutputs(string? initial, RegisterCommand command, RegisterOperation[] operations)
    {
        if (command.Action != RegisterAction.Read)
        {
            return [RegisterResult.Applied, RegisterResult.Mismatch];
        }

        // A value that is known to be written convinces more than one that may have been.
        return operations.Where(operation => operation.Outcome == OperationOutcome.Succeeded && operation.Output != RegisterResult.Mismatch)
            .OrderByDescending(operation => operation.End)
            .Select(operation => operation.Input.Action == RegisterAction.Read ? operation.Output.Value : operation.Input.Value)
            .Append(initial).Distinct(StringComparer.Ordinal).Select(RegisterResult.Found);
    }

    private static bool HasSeen(RegisterOperation reader, RegisterOperation writer)
    {
        if (writer.Input.Action == RegisterAction.Read || writer.Input.Value is null)
        {
            return false;
        }

        return writer.Input.Value == (reader.Input.Action == RegisterAction.Read ? reader.Output.Value : reader.Input.Expected);
    }

    /// <summary>
    /// No operation can tell values apart that nobody has read or expected. With the same value, the writes whose outcome is unknown become
    /// interchangeable, and the search need not try each of them.
    /// </summary>
    private static RegisterOperation[] MergeUnobservedValues(RegisterOperation[] operations)
    {
        var observed = operations
            .SelectMany(operation => new[] { operation.Input.Expected, operation.Output.Value }).ToHashSet(StringComparer.Ordinal);
        var replacement = Array.Find(operations, IsUnobserved).Input.Value;
        return Array.ConvertAll(
            operations,
            operation => IsUnobserved(operation) ? operation with { Input = operation.Input with { Value = replacement } } : operation);

        bool IsUnobserved(RegisterOperation operation) =>
            operation is { Outcome: OperationOutcome.Unknown, Input.Value: { } value } && !observed.Contains(value);
    }
}
