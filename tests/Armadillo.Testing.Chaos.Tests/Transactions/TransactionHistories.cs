global using TransactionOperation =
    Armadillo.Testing.Chaos.Operation<Armadillo.Testing.Chaos.ListAppendStep[], Armadillo.Testing.Chaos.ListAppendStep[]>;

namespace Armadillo.Testing.Chaos.Tests.Transactions;

/// <summary>Creates histories of transactions.</summary>
internal static class TransactionHistories
{
    /// <summary>
    /// Parses transactions that run one after another and are separated by semicolons. The step <c>x+1</c> appends, and <c>x=12</c> reads
    /// two values. A transaction that begins with <c>!</c> has failed, and one that begins with <c>?</c> has an unknown outcome.
    /// </summary>
    public static List<TransactionOperation> Parse(string text) =>
    [
        .. text.Split(';', StringSplitOptions.TrimEntries).Select((transaction, index) => Create(
            [.. transaction.TrimStart('!', '?').Split(' ').Select(ParseStep)],
            transaction[0] switch { '!' => OperationOutcome.Failed, '?' => OperationOutcome.Unknown, _ => OperationOutcome.Succeeded },
            2 * index,
            (2 * index) + 1)),
    ];

    public static TransactionOperation Create(ListAppendStep[] steps, OperationOutcome outcome, int start, int end) => new(
        Client: 0,
        Array.ConvertAll(steps, step => step with { Values = null }),
        outcome == OperationOutcome.Succeeded ? steps : null!,
        outcome,
        TimeSpan.FromMilliseconds(start),
        TimeSpan.FromMilliseconds(end));

    private static ListAppendStep ParseStep(string step) => step[1] == '+'
        ? ListAppendStep.Append(step[..1], step[2] - '0')
        : ListAppendStep.Read(step[..1], [.. step[2..].Select(digit => digit - '0')]);
}
