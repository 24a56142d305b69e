using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>
/// Cookies and counts of attempts differ in correct runs. Headers are masked and linked like fields, but their values may be secrets, so
/// only names are shown.
/// </summary>
internal sealed class OtherHeaders() : Tolerance(SweepTolerances.Headers, SweepFindings.WrongResponse)
{
    public IEnumerable<Acceptance> Explain(MatchedRows rows)
    {
        var unequal = Multisets.FindUnequal([ListTexts(rows.Expected), ListTexts(rows.Seen)]).Select(entry => entry.Header).ToHashSet();
        var linked = rows.Seen.SelectMany(row => row.Headers.Where(cell => cell.Symbols.Count > 0), GetName).Distinct().Except(unequal)
            .ToList();
        if (linked.Count > 0 && AreLinkedDifferently(linked, rows))
        {
            // A link between two headers shows only when both are compared.
            var single = linked.FindAll(header => AreLinkedDifferently([header], rows));
            unequal.UnionWith(single.Count > 0 ? single : linked);
        }

        return unequal.GroupBy(header => header.Subject, header => header.Name)
            .Select(names => Accept($"{names.Key} differs in the headers {string.Join(", ", names.Order(StringComparer.Ordinal))}"));
    }

    private static HeaderName GetName(MaskedRow row, MaskedCell header) =>
        new(row.Row.Kind == RowKind.Response ? "a response" : row.Row.Subject, header.Name);

    private static IEnumerable<(HeaderName Header, string Row, string Text)> ListTexts(IEnumerable<MaskedRow> rows) =>
        rows.SelectMany(row => row.Headers, (row, header) => (GetName(row, header), row.Text, header.Text));

    private static bool AreLinkedDifferently(List<HeaderName> headers, MatchedRows rows)
    {
        return ReferenceMatcher.Compare(rows.Expected.Select(WithHeadersAsFields), rows.Seen.Select(WithHeadersAsFields)).Count > 0;

        MaskedRow WithHeadersAsFields(MaskedRow row)
        {
            var cells = row.Headers.Where(header => headers.Contains(GetName(row, header)))
                .Select(header => header with { Name = $"header {header.Name}" }).ToList();
            return cells.Count == 0 ? row : new MaskedRow(row.Row, [.. row.Cells, .. cells]);
        }
    }

    private readonly record struct HeaderName(string Subject, string Name);
}
