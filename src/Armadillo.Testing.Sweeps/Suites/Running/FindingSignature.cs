using Armadillo.Testing.Records;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>
/// Describes a finding by what is wrong: its level, the statuses, and how each table differs. It has no value, statement or order, so it
/// contains no secret, and stays the same when the code around the bug changes.
/// </summary>
internal static class FindingSignature
{
    /// <param name="finding">The finding.</param>
    /// <param name="areCopies">Whether the callers can be exchanged.</param>
    public static string Of(FindingException finding, bool areCopies) => Compose(finding, areCopies, DescribeBriefly);

    /// <summary>
    /// Returns the text of the entry that accepts a finding. If a retry completes the request, the entry does not accept the same data once
    /// that is no longer so. An entry for wrong data accepts both, because it is checked before the request is repeated.
    /// </summary>
    public static string ForEntry(FindingException finding, bool areCopies)
    {
        var signature = Of(finding, areCopies);
        return finding.NeedsRetry ? $"{RouteVerdict.NeedsRetry}{signature[$"{finding.Level}".Length..]}" : signature;
    }

    /// <summary>Returns the signature of earlier releases, which lists every differing member of a response.</summary>
    public static string WithAllMembers(FindingException finding, bool areCopies) => Compose(finding, areCopies, Describe);

    /// <summary>
    /// Returns whether an entry of an earlier release is about a response with another status, as a signature is. Its members have
    /// differed only because of that status.
    /// </summary>
    public static bool IsSameWithoutMembers(string entry, string signature)
    {
        if (!signature.EndsWith($"; {ResponseRows.TableName} {ResponseSignature.OtherStatus}", StringComparison.Ordinal))
        {
            return false;
        }

        var start = $"{signature[..^ResponseSignature.OtherStatus.Length]}differs in ";
        return entry.StartsWith(start, StringComparison.OrdinalIgnoreCase)
            && entry[start.Length..].Split(", ").Contains(ResponseRows.StatusField, StringComparer.OrdinalIgnoreCase);
    }

    private static string Compose(FindingException finding, bool areCopies, Func<string, List<RowDifference>, string> describe)
    {
        var statuses = finding.Seen.Outcomes.Select(outcome => outcome!.Status);
        var tables = finding.Judgement.Differences.GroupBy(difference => difference.Row.Subject)
            .Select(rows => describe(rows.Key, [.. rows]));
        var told = string.Join(" and ", areCopies ? statuses.Order(StringComparer.Ordinal) : statuses);
        return string.Join("; ", tables.Order(StringComparer.Ordinal).Prepend($"{finding.Level} with {told}"));
    }

    private static string DescribeBriefly(string subject, List<RowDifference> rows) =>
        rows[0] is { Row.Kind: RowKind.Response, IsAboutReferences: false }
            ? $"{subject} {ResponseSignature.Describe(rows)}"
            : Describe(subject, rows);

    private static string Describe(string subject, List<RowDifference> rows)
    {
        if (rows[0].IsAboutReferences)
        {
            return $"{subject} is linked differently";
        }

        var parts = new List<string>();
        foreach (var kind in rows.Where(row => !row.IsOldState).GroupBy(row => (row.Row.Kind, IsChange: row.Row.Counterpart is not null)))
        {
            var (missing, surplus) = (kind.Count(row => row.IsExpected), kind.Count(row => !row.IsExpected));
            if (missing > 0 && surplus > 0)
            {
                parts.Add($"differs in {ListColumns(DifferingFields.Find(kind))}");
            }

            if (missing != surplus)
            {
                var noun = kind.Key.IsChange
                    ? $"a change of {ListColumns(kind.SelectMany(row => row.Row.ListChangedFields()))}"
                    : Name(kind.Key.Kind);
                parts.Add(missing > surplus ? $"lacks {noun}" : $"has {noun} too many");
            }
        }

        return $"{subject} {string.Join(" and ", parts.Order(StringComparer.Ordinal).DefaultIfEmpty("has changed another row"))}";
    }

    private static string ListColumns(IEnumerable<string> fields) =>
        string.Join(", ", fields.Select(name => new Field(name, null).Column).Distinct().Order(StringComparer.Ordinal));

    private static string Name(RowKind kind) => kind switch
    {
        RowKind.Added => "a row",
        RowKind.Removed => "a deletion",
        _ => "a request",
    };
}
