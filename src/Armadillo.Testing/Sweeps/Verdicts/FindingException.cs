using System.Text;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>What a sweep without an invariant has found. It takes the place of the exception of an invariant.</summary>
internal sealed class FindingException : Exception
{
    private const int MaxRows = 8;
    private const int MaxFields = 8;
    private const int MaxValueLength = 60;

    private readonly List<string> _details = [];

    /// <param name="finding">The finding.</param>
    /// <param name="seen">The result.</param>
    /// <param name="mask">Hides secrets.</param>
    public FindingException(Finding finding, RunResult seen, SecretMask mask)
        : base(Summarize(finding, seen))
    {
        Level = finding.Level;
        if (finding.Differences.Count > 0)
        {
            _details.Add($"Compared with {Describe(finding.Nearest, seen)}:");
            _details.AddRange(ListRows(finding.Differences, "expected", "but found", mask));
        }

        var options = seen.Outcomes.Count > 1 ? nameof(RaceOptions) : nameof(SweepOptions);
        var remedy = Level == SweepFindings.WrongData
            ? SuggestIgnore(finding.Differences)
            : $"{nameof(SweepOptions.Allow)} = {nameof(SweepFindings)}.{Level}";
        _details.Add($"If that is intended: new {options} {{ {remedy} }}");
        if (seen.Outcomes is [{ IsSuccess: false }] && Level == SweepFindings.WrongData)
        {
            _details.Add($"If callers repeat a failed action: new {options} {{ {nameof(SweepOptions.CallerRepeats)} = true }}");
        }
    }

    public SweepFindings Level { get; }

    public static SweepFindings GetLevel(Exception failure) => (failure as FindingException)?.Level ?? SweepFindings.None;

    /// <summary>Returns the words before the order or the failure that has led to a wrong result.</summary>
    public static string Introduce(Exception failure) => GetLevel(failure) switch
    {
        SweepFindings.WrongData => "Wrong data after",
        SweepFindings.WrongResponse => "A wrong response after",
        SweepFindings.ServerError => "A server error after",
        _ => "The invariant is broken by",
    };

    /// <summary>Returns the option that accepts differences: their fields if the same rows are there, and otherwise their tables.</summary>
    public static string SuggestIgnore(List<RowDifference> differences)
    {
        var patterns = new List<string>();
        foreach (var table in differences.GroupBy(difference => difference.Row.Table.Name))
        {
            var hasSameRows = table.GroupBy(row => row.Row.Kind).All(rows => 2 * rows.Count(row => row.IsExpected) == rows.Count());
            var fields = FindDifferingFields([.. table]);
            patterns.AddRange(hasSameRows && fields.Count is > 0 and <= 3 ? fields.Select(field => $"{table.Key}.{field}") : [table.Key]);
        }

        return $"{nameof(SweepOptions.Ignore)} = [{string.Join(", ", patterns.Select(SweepText.Quote))}]";
    }

    /// <summary>Returns one line for each row, with a label for its side.</summary>
    public static IEnumerable<string> ListRows(List<RowDifference> differences, string expectedLabel, string seenLabel, SecretMask mask)
    {
        // The old state of a record that is changed on one side only says nothing that its new state does not.
        var shown = differences.FindAll(row => row.Row.Kind != RowKind.Removed || !differences.Exists(other =>
            other.Row.Kind == RowKind.Added && other.IsExpected == row.IsExpected && other.Row.Table.Name == row.Row.Table.Name));
        var width = Math.Max(expectedLabel.Length, seenLabel.Length);
        foreach (var row in shown.OrderBy(row => row.Row.Table.Name, StringComparer.Ordinal).Take(MaxRows))
        {
            var differing = FindDifferingFields(shown.FindAll(other => other.Row.Table.Name == row.Row.Table.Name));
            var important = row.Cells.OrderBy(cell => !differing.Contains(cell.Name)).Take(MaxFields).ToHashSet();
            var cells = row.Cells.Where(important.Contains)
                .Select(cell => mask.Shorten($"{cell.Name}={cell.Text.ReplaceLineEndings(" ")}", cell.Name.Length + MaxValueLength));
            var label = (row.IsExpected ? expectedLabel : seenLabel).PadRight(width);
            yield return $"  {label}  {Describe(row)} ({string.Join(", ", cells)}{(row.Cells.Count > MaxFields ? ", …" : "")})";
        }

        if (shown.Count > MaxRows)
        {
            yield return $"  and {SweepText.Count(shown.Count - MaxRows, "further row")}";
        }

        if (shown.TrueForAll(row => row.IsExpected) || shown.TrueForAll(row => !row.IsExpected))
        {
            yield return $"  {(shown[0].IsExpected ? seenLabel : expectedLabel).PadRight(width)}  no such change";
        }

        if (differences[0].IsAboutReferences)
        {
            yield return "  The rows are the same, but their generated keys (*) link them differently.";
        }
    }

    public void AppendDetails(StringBuilder text) => _details.ForEach(line => text.Append("\n  ").Append(line));

    private static List<string> FindDifferingFields(List<RowDifference> rows) =>
    [
        .. rows.SelectMany(row => row.Cells.Select(cell => (cell.Name, cell.Text, row.IsExpected))).GroupBy(cell => (cell.Name, cell.Text))
            .Where(equal => 2 * equal.Count(cell => cell.IsExpected) != equal.Count()).Select(equal => equal.Key.Name).Distinct(),
    ];

    private static string Describe(RowDifference row) => row.Row.Kind switch
    {
        RowKind.Removed => $"deleted from {row.Row.Table.Name}",
        RowKind.Added => $"written to {row.Row.Table.Name}",
        RowKind.Sent => $"sent to {row.Row.Server}",
        _ => row.Row.Server.Length == 0 ? "the response" : $"the response to {row.Row.Server}",
    };

    private static string Describe(string order, RunResult seen)
    {
        if (seen.Outcomes.Count == 1)
        {
            return "an undisturbed run";
        }

        return order.Length switch
        {
            0 => "the data before the actions",
            1 => $"{order} alone",
            _ => string.Join(", then ", order.ToCharArray()),
        };
    }

    private static string Summarize(Finding finding, RunResult seen)
    {
        if (seen.Outcomes is [{ } outcome])
        {
            var state = finding.Level == SweepFindings.WrongResponse ? "has happened" : "has not happened exactly once";
            var isPartial = !outcome.IsSuccess && finding.Level == SweepFindings.WrongData
                && finding.Differences.Exists(difference => difference.IsExpected);
            return $"the caller got {outcome.Status}, but the action {(isPartial ? "is half done" : state)}";
        }

        var told = string.Join(", ", seen.Outcomes.Select((outcome, index) => $"{SweepActions.GetLetter(index)} got {outcome!.Status}"));
        return finding.Level switch
        {
            SweepFindings.WrongData => $"{told}, and no serial order leaves this data",
            SweepFindings.WrongResponse => $"{told}, which no serial order with this data does",
            _ => $"{told}, although no serial order fails like that",
        };
    }
}
