using Armadillo.Testing.Protocols;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>
/// Finds the <see cref="PossibleSecrets"/> of a request and its response. The rows of a result may lack them, because a query only
/// compares them, a transaction is rolled back, or the sweep has an invariant.
/// </summary>
internal static class StatementSecrets
{
    /// <summary>No report has room for more from one request, and each secret costs a pass over the report.</summary>
    private const int MaxCountOfValues = 500;

    /// <summary>No report shows more of one value.</summary>
    private const int MaxValueLength = 4000;

    private const int BeginningLength = 4;

    /// <param name="request">The request.</param>
    /// <param name="outcome">What reports show of its response.</param>
    public static IEnumerable<string> Find(WireRequest request, string outcome) =>
        Find(ListStatementValues(request)).Take(MaxCountOfValues).Concat(Find(ListShownValues(request, outcome)));

    private static IEnumerable<string> Find(IEnumerable<TextValue> values) =>
        values.SelectMany(value => PossibleSecrets.Find(value.Name, value.Text));

    private static IEnumerable<TextValue> ListStatementValues(WireRequest request)
    {
        var shown = $"{request.Text} {request.Outline}";
        var values = request.ListValues().Concat(request.Statements.SelectMany(statement => statement.EmbeddedValues));
        foreach (var value in values.Where(value => value.IsString && MayBeShown(value, shown)))
        {
            foreach (var text in new[] { value.Text, value.Escaped }.OfType<string>().Select(all => RequestNames.Cut(all, MaxValueLength)))
            {
                yield return new TextValue(value.Name, text);

                // A string may be a document, whose members have names of their own.
                foreach (var member in TextValues.FindNamed(text))
                {
                    yield return member;
                }
            }
        }
    }

    /// <summary>Most values of a long batch are not shown. No escape changes the first letters and digits of the others.</summary>
    private static bool MayBeShown(StatementValue value, string shown)
    {
        var beginning = string.Concat((value.Text ?? "").Take(BeginningLength).TakeWhile(char.IsAsciiLetterOrDigit));
        return shown.Contains(beginning, StringComparison.Ordinal);
    }

    /// <summary>A report also shows what no statement has as a value, such as a comment, a path or the response.</summary>
    private static IEnumerable<TextValue> ListShownValues(WireRequest request, string outcome)
    {
        string[] shown = [request.Text, request.Outline];
        var quoted = shown.SelectMany(TextValues.FindQuoted).ToList();
        var values = shown.Concat(quoted.Select(value => value.Text)).SelectMany(TextValues.FindNamed).Concat(quoted);

        // In SQL, the words without quotes are names, as in SET token = excluded.token.
        if (request.Statements.Any(statement => statement.HasOnlyQuotedStrings))
        {
            return values;
        }

        var ids = request.ListValues().Where(value => value is { IsRecordId: true, Text.Length: > 0 });
        var text = ids.Aggregate(request.Text, (rest, id) => rest.Replace(id.Text!, "", StringComparison.Ordinal));

        // The read of a key gets its value as the response.
        var words = TextValues.FindWords(outcome.Contains(' ', StringComparison.Ordinal) ? text : $"{text} {outcome}");
        return [.. values, .. words, new TextValue("", text), new TextValue("", outcome)];
    }
}
