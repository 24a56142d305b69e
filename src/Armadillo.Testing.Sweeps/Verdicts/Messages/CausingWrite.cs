using System.Globalization;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>The statements that have written everything in which a run differs from the nearest allowed result.</summary>
/// <param name="Key">Is equal for the same statements from the same lines, on whichever route.</param>
/// <param name="Patterns">The tables and columns that would have to be ignored to remove the finding.</param>
internal sealed record CausingWrite(string Key, IReadOnlyList<string> Patterns)
{
    /// <summary>Whether the undisturbed runs change further data, which would still be compared.</summary>
    public bool LeavesOtherWork { get; init; }

    /// <summary>Whether a worker adds the rows, to tables that no undisturbed run writes, as with a log of errors.</summary>
    public bool IsLog { get; init; }

    /// <summary>Whether it changes a number in an existing row, which may be an amount.</summary>
    public bool ChangesNumber { get; init; }

    /// <returns>Null when a response, a message or a call differs, or the statements are not known.</returns>
    public static CausingWrite? Find(Judgement judgement, RunResult seen, AllowedResults allowed, Func<string, string> mask)
    {
        var differences = judgement.Differences;
        if (differences.Count == 0 || differences.Exists(row => row.IsAboutReferences || row.Row.Kind is RowKind.Sent or RowKind.Response))
        {
            return null;
        }

        var tables = differences.Select(row => row.Row.Table.Name.ToLowerInvariant()).ToHashSet();
        var writes = seen.Requests.Where(logged => logged.Request.TransactionRole != TransactionRole.Commit
            && logged.Request.Footprint is { } footprint && tables.Overlaps(footprint.Writes)).ToList();
        var isLog = differences.TrueForAll(row => row is { IsExpected: false, Row: { Kind: RowKind.Added, Counterpart: null } })
            && !allowed.OwnRows.Any(row => tables.Contains(row.Row.Table.Name.ToLowerInvariant()));

        // A repository sends the statements of many handlers, each of which has its own bug. A log and a time of use are no handler's.
        var isOfNoHandler = isLog || differences.TrueForAll(row => BackgroundRows.HasOnlyNewTimes(row.Row));
        if (writes.Count == 0 || (!isOfNoHandler && writes.Exists(logged => logged.Request.Site is null)))
        {
            return null;
        }

        var statements = writes.Select(logged => $"{logged.Shape} {(isOfNoHandler ? null : logged.Request.Site)}");
        var patterns = differences.GroupBy(row => row.Row.Table.Name).SelectMany(table => ListPatterns(table.Key, [.. table]))
            .Order(StringComparer.Ordinal).ToList();
        var (ignored, isOwn) = (new IgnoreList(patterns), allowed.Background.GetFilter(seen));
        return new CausingWrite(string.Join('\n', statements.Distinct().Order(StringComparer.Ordinal)), patterns.ConvertAll(mask.Invoke))
        {
            LeavesOtherWork = allowed.Controls.Any(control => ignored.Apply(control.Result).Rows.Any(isOwn)),
            IsLog = isLog && writes.TrueForAll(logged => logged.Request.HttpRequest == 0),
            ChangesNumber = differences.Exists(row => row.Row.Counterpart is not null && row.Row.ListChangedFields()
                .Select(row.Row.GetValue).Any(value => ClockTime.Parse(value) is null && IsNumber(value))),
        };
    }

    private static bool IsNumber(string? value) => decimal.TryParse(value, NumberStyles.Float, CultureInfo.InvariantCulture, out _);

    private static List<string> ListPatterns(string table, List<RowDifference> rows)
    {
        if (rows.Exists(row => row.Row.Counterpart is null))
        {
            return [table];
        }

        var fields = IgnoreAdvice.HasSameRows(rows) ? DifferingFields.Find(rows) : rows.SelectMany(row => row.Row.ListChangedFields());
        return IgnoreAdvice.NameFields(table, fields);
    }
}
