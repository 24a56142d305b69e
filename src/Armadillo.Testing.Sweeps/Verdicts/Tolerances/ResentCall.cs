using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>A call or message that equals an earlier one of its run, at least apart from generated values.</summary>
/// <param name="First">The earlier one.</param>
/// <param name="Again">The later one.</param>
internal sealed record ResentCall(MaskedRow First, MaskedRow Again)
{
    /// <summary>The fields in which they differ without masks.</summary>
    public List<string> OtherFields => ListDifferences(First.Row.Fields, Again.Row.Fields);

    /// <summary>Whether all fields are equal without masks. Only headers, such as the id of a span, may differ.</summary>
    public bool IsCopy => OtherFields.Count == 0;

    /// <summary>Returns the repetitions of a run by their later rows. Each has its exact original, if there is one.</summary>
    public static Dictionary<MaskedRow, ResentCall> FindAll(MaskedResult result)
    {
        var repetitions = new Dictionary<MaskedRow, ResentCall>();
        foreach (var similar in result.Rows.Where(row => row.Row.Kind == RowKind.Sent).GroupBy(row => row.Text))
        {
            var originals = new Dictionary<string, MaskedRow>();
            foreach (var (index, row) in similar.Index())
            {
                var exact = string.Join('\n', row.Row.Fields.Select(field => (field, field.Value is null)));
                if (index > 0)
                {
                    repetitions[row] = new ResentCall(originals.GetValueOrDefault(exact) ?? similar.First(), row);
                }

                originals.TryAdd(exact, row);
            }
        }

        return repetitions;
    }

    /// <summary>Returns a clause such as <c>, with another value in traceparent</c>; empty when nothing differs.</summary>
    public string DescribeDifferences()
    {
        var names = OtherFields.Concat(ListDifferences(First.Row.Headers, Again.Row.Headers).Select(name => $"the header {name}")).ToList();
        return names.Count == 0 ? "" : $", with another value in {string.Join(", ", names)}";
    }

    private static List<string> ListDifferences(IEnumerable<Field> one, IEnumerable<Field> other) =>
        [.. Multisets.FindUnequal([one, other]).Select(field => field.Column).Distinct().Order(StringComparer.Ordinal)];
}
