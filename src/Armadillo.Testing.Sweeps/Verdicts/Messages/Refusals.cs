using System.Text;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Why a sweep cannot judge its runs.</summary>
/// <param name="Text">The message, with the evidence and advice.</param>
/// <param name="Observation">One line without advice.</param>
internal sealed record Refusal(string Text, string Observation);

/// <summary>Says why the controls of a sweep are no specification.</summary>
internal static class Refusals
{
    public const string Introduction = "The sweep needs an invariant, because ";

    public const string AdviceOnMemory = "The application may remember something that a reset does not clear, such as a cache or a file. "
        + "Clear that in Arrange, or set ResetDataDirectory in its spec.";

    /// <summary>Returns whether the actions leave nothing behind that can be compared.</summary>
    public static bool ChangesNothing(AllowedResults allowed) => !allowed.OwnRows.Any();

    public static Refusal DescribeNoChange(AllowedResults allowed, SweepCoverage coverage)
    {
        var outcomes = allowed.Controls.SelectMany(control => control.Result.Outcomes).OfType<ActionOutcome>().ToList();
        var text = new StringBuilder(Introduction).Append("the action changes nothing that it can read and compare. The caller got ")
            .AppendJoin(" and ", outcomes.Select(outcome => outcome.Status).Distinct()).Append('.');
        if (!outcomes.Exists(outcome => outcome.IsSuccess))
        {
            text.Append(" Each run begins with a reset, so create the action's data in the option Arrange, and not before the sweep.");
        }

        if (allowed.Controls.SelectMany(control => control.Result.Rows).Select(JobTables.FindLibrary).FirstOrDefault() is { } library)
        {
            text.Append(" To compare the records of ").Append(library).Append(", set Disallow = SweepTolerances.JobRecords.");
        }

        coverage.AppendTo(text);
        var unread = coverage.Gaps.Where(gap => gap.Kind is GapKind.Data or GapKind.Leftovers)
            .Select(gap => $"; not compared: {gap.Observation}");
        return new Refusal(text.ToString(), $"it changes nothing that can be read and compared{string.Concat(unread)}");
    }

    /// <returns>Null when the controls agree in something that the actions write.</returns>
    public static Refusal? DescribeDisagreement(AllowedResults allowed, SweepTolerances disallowed, SecretMask mask)
    {
        var isStrict = disallowed.HasFlag(SweepTolerances.OccasionalRows) && allowed.IrregularRows.Count > 0;
        if (!isStrict && allowed.OwnRows.Any(row => !allowed.IsOccasional(row) && SaysSomething(row)))
        {
            return null;
        }

        var runs = allowed.Controls.Where(control => !control.HasRestart).GroupBy(control => control.Order, control => control.Result)
            .MaxBy(order => order.Key.Length)!.Select(ListUnmasked).ToList();
        var texts = Multisets.FindUnequal(runs.ConvertAll(rows => rows.Select(row => row.Text)));
        var other = runs.Find(rows => Multisets.FindUnequal([rows.Select(row => row.Text), runs[0].Select(row => row.Text)]).Count > 0)
            ?? [];
        List<RowDifference> differences =
        [
            .. runs[0].Where(row => texts.Contains(row.Text)).Select(row => new RowDifference(IsExpected: true, row)),
            .. other.Where(row => texts.Contains(row.Text)).Select(row => new RowDifference(IsExpected: false, row)),
        ];
        var allRows = runs.SelectMany(rows => rows).Select(row => row.Row);
        var lines = differences.Count == 0 ? [] : new DifferenceTable(differences, [], allRows, mask).ListLines("one run", "another");
        var tables = allowed.OwnRows.Select(row => row.Row.Subject).Distinct().Order(StringComparer.Ordinal);
        return new Refusal(
            $"{Introduction}two undisturbed runs differ in more than generated values:{string.Concat(lines.Select(line => $"\n{line}"))}"
                + $"\n{AdviceOnMemory}",
            $"two undisturbed runs from the same data differ in what they write to {string.Join(", ", tables)}");

        // The values that vary are the cause, so they are shown unless they may be secrets.
        List<MaskedRow> ListUnmasked(RunResult result) =>
            [.. allowed.Masks.Apply(result).Rows.Select(row => new MaskedRow(row.Row, [.. row.Cells.Select(UnmaskNumber)]))];
    }

    private static MaskedCell UnmaskNumber(MaskedCell cell) =>
        IsOpaque(cell) && cell.Field.Value is { } value && IsNumber(value) ? new MaskedCell(cell.Field, value, [], []) : cell;

    private static bool IsNumber(string value) => value.All(character => char.IsAsciiDigit(character) || character is '-' or '.');

    /// <summary>A changed record says nothing if each changed field is a number or a text of which nothing is known.</summary>
    private static bool SaysSomething(MaskedRow row)
    {
        if (row.Row.Counterpart is null)
        {
            return true;
        }

        return row.Row.Kind == RowKind.Added && row.Row.ListChangedFields().Any(name => row.Find(name) is not { } cell || !IsOpaque(cell));
    }

    private static bool IsOpaque(MaskedCell cell) => cell switch
    {
        { Text.Length: not 1 } => false,
        { Masks: [MaskKind.WholeValue or MaskKind.VaryingPart] } => true,
        { Masks: [MaskKind.Identifier], Field.Value: { Length: < FieldVariation.MinIdentifierLength } } => true,
        _ => false,
    };
}
