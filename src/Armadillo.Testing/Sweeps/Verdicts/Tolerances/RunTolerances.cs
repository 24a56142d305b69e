using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>What an application writes at every start is not the work of a crash.</summary>
internal sealed class WorkAtStartup() : Tolerance(SweepTolerances.WorkAtStartup, SweepFindings.WrongData)
{
    public Acceptance? Explain(Comparison comparison)
    {
        var expected = comparison.Expected;
        if (!expected.HasRestart)
        {
            return null;
        }

        var plain = comparison.Allowed.All.First(result => !result.HasRestart && result.Order == expected.Order).Masked.Rows;
        var texts = Multisets.FindUnequal([plain.Select(row => row.Text), expected.Masked.Rows.Select(row => row.Text)]);
        var subjects = expected.Masked.Rows.Concat(plain).Where(row => texts.Contains(row.Text)).Select(row => row.Row.Subject).Distinct();
        return Accept($"{string.Join(", ", subjects.DefaultIfEmpty("the data"))} differs as it does after a restart without a crash");
    }
}

/// <summary>Without a foreign key, only a moved sequence shows whether a number refers to a new row.</summary>
internal sealed class AssumedKey() : Tolerance(SweepTolerances.AssumedKey, SweepFindings.WrongData)
{
    /// <param name="exact">The result of a run.</param>
    /// <param name="assumed">The same with the assumed keys masked.</param>
    public Acceptance Explain(MaskedResult exact, MaskedResult assumed)
    {
        var fields = exact.AllRows.Zip(assumed.AllRows).SelectMany(rows => rows.First.Cells.Zip(rows.Second.Cells)
            .Where(cells => cells.First.Text != cells.Second.Text)
            .Select(cells => $"{rows.First.Row.Table.Name}.{cells.First.Field.Column}"));
        return Accept($"{string.Join(", ", fields.Distinct())} counted as new keys, which they equal in every undisturbed run");
    }
}

/// <summary>Concurrent actions send their calls in any order. Only the last PUT or DELETE to each address is compared.</summary>
internal sealed class CallOrder() : Tolerance(SweepTolerances.CallOrder, SweepFindings.WrongData)
{
    /// <param name="expected">The rows of the allowed result.</param>
    /// <param name="seen">The same rows in the order of the run.</param>
    public IEnumerable<Acceptance> Explain(IEnumerable<MaskedRow> expected, IEnumerable<MaskedRow> seen)
    {
        var (ones, others) = (ListCalls(expected), ListCalls(seen));
        return ones.Where(calls => !calls.SequenceEqual(others[calls.Key]))
            .Select(calls => Accept($"{calls.Key} got the same calls or messages in another order"));

        static ILookup<string, string> ListCalls(IEnumerable<MaskedRow> rows) =>
            rows.Where(row => row.Row.Kind == RowKind.Sent).ToLookup(row => row.Row.Server, row => row.Text);
    }
}

/// <summary>
/// Cookies, trace ids and counts of attempts differ in correct runs. Their values may be secrets, so only names are shown.
/// </summary>
internal sealed class OtherHeaders() : Tolerance(SweepTolerances.Headers, SweepFindings.WrongResponse)
{
    /// <param name="expected">The rows of the allowed result.</param>
    /// <param name="seen">The same rows of the run.</param>
    /// <param name="allowed">Knows the headers that vary.</param>
    public IEnumerable<Acceptance> Explain(IEnumerable<MaskedRow> expected, IEnumerable<MaskedRow> seen, AllowedResults allowed)
    {
        return Multisets.FindUnequal([List(expected), List(seen)]).GroupBy(header => header.Subject, header => header.Field.Name)
            .Select(names => Accept($"{names.Key} differs in the headers {string.Join(", ", names.Distinct())}"));

        IEnumerable<(string Subject, string Row, Field Field)> List(IEnumerable<MaskedRow> rows) => rows.SelectMany(
            row => row.Row.Headers.Where(header => !allowed.VaryingHeaders.Contains((row.Row.Table.Name, header.Name))),
            (row, header) => (row.Row.Kind == RowKind.Response ? "a response" : row.Row.Subject, row.Text, header));
    }
}
