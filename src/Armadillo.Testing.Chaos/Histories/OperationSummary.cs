using System.Globalization;

namespace Armadillo.Testing.Chaos.Histories;

/// <summary>An operation of any type, in words.</summary>
/// <param name="Client">The number of the client.</param>
/// <param name="Outcome">Whether it took effect.</param>
/// <param name="Start">When it began.</param>
/// <param name="End">When it ended.</param>
/// <param name="Text">Its input, and its output or error.</param>
internal readonly record struct OperationSummary(int Client, OperationOutcome Outcome, TimeSpan Start, TimeSpan End, string Text)
{
    public static OperationSummary Of<TInput, TOutput>(Operation<TInput, TOutput> operation, Func<string, string> hideSecrets)
    {
        var result = operation.Outcome switch
        {
            OperationOutcome.Succeeded => ValueText.Format(operation.Output),
            OperationOutcome.Failed => $"failed{(operation.Error is null ? "" : $" ({operation.Error})")}",
            _ => $"unknown{(operation.Error is null ? "" : $" ({operation.Error})")}",
        };
        var text = $"{ValueText.Shorten(hideSecrets(DescribeInput(operation.Input)))} -> {ValueText.Shorten(hideSecrets(result))}";
        return new(operation.Client, operation.Outcome, operation.Start, operation.End, text);
    }

    public static string DescribeInput(object? input) => input as string ?? ValueText.Format(input);

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{ValueText.Seconds(Start)} to {ValueText.Seconds(End)}, client {Client}: {Text}");
}
