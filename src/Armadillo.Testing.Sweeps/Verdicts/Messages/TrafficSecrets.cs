using Armadillo.Testing.Protocols;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>
/// Finds the <see cref="PossibleSecrets"/> in a request to a server and in its response, so that a report can mask them.
/// </summary>
/// <remarks>
/// Searching the changed rows is not enough. A secret may appear only in a <c>WHERE</c> clause or in a transaction that was rolled back,
/// and a sweep with an invariant reads no rows at all.
/// </remarks>
internal static class TrafficSecrets
{
    /// <summary>The most secrets to take from one request. No report shows more, and masking each costs a pass over the report.</summary>
    private const int MaxSecretCount = 500;

    /// <summary>The most characters of one value that a report shows.</summary>
    private const int MaxValueLength = 4000;

    /// <summary>How many characters of a value <see cref="MayBeShown"/> looks for.</summary>
    private const int PrefixLength = 4;

    /// <summary>Returns the texts that may be secrets.</summary>
    /// <param name="request">The request to the server.</param>
    /// <param name="outcome">The response, as reports show it.</param>
    public static IEnumerable<string> Find(WireRequest request, string outcome) =>
        Find(ListStatementValues(request)).Take(MaxSecretCount).Concat(Find(ListShownValues(request, outcome)));

    private static IEnumerable<string> Find(IEnumerable<TextValue> values) =>
        values.SelectMany(value => PossibleSecrets.Find(value.Name, value.Text));

    /// <summary>Lists the literals and parameters of the statements that a report may show.</summary>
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

    /// <summary>Returns whether the beginning of a value appears in the shown text, which omits most values of a long batch.</summary>
    /// <remarks>Only leading letters and digits are compared, because escaping never changes them.</remarks>
    private static bool MayBeShown(StatementValue value, string shown)
    {
        var prefix = string.Concat((value.Text ?? "").Take(PrefixLength).TakeWhile(char.IsAsciiLetterOrDigit));
        return shown.Contains(prefix, StringComparison.Ordinal);
    }

    /// <summary>Lists what a report shows besides the values of statements, such as a comment, a path or the response.</summary>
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
