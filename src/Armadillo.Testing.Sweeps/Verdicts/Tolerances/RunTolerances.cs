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
