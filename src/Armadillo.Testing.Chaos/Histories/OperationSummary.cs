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
    private const int MinDigits = 3;
    private const int DigitsOfTicks = 7;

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

    /// <summary>Returns a line for each operation. The times have enough digits to show which one ended before another began.</summary>
    public static List<string> Describe(IReadOnlyList<OperationSummary> operations)
    {
        var digits = MinDigits;
        while (digits < DigitsOfTicks && HidesOrder(operations, digits))
        {
            digits++;
        }

        return [.. operations.Select(operation => operation.ToString(digits))];
    }

    public override string ToString() => ToString(MinDigits);

    private static bool HidesOrder(IReadOnlyList<OperationSummary> operations, int digits)
    {
        var starts = operations.ToLookup(operation => ValueText.Seconds(operation.Start, digits), StringComparer.Ordinal);
        return operations.Any(first => starts[ValueText.Seconds(first.End, digits)].Any(second => first.End < second.Start));
    }

    private string ToString(int digits) => string.Create(
        CultureInfo.InvariantCulture, $"{ValueText.Seconds(Start, digits)} to {ValueText.Seconds(End, digits)}, client {Client}: {Text}");
}
