using System.Collections.Concurrent;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Removes what the option <c>Ignore</c> names from results, and remembers which of its patterns have matched.</summary>
/// <remarks>Safe for use from several threads.</remarks>
/// <param name="patterns">Tables, servers, keys, calls, fields, and rows as in <c>options[name=cron]</c>.</param>
internal sealed class IgnoreList(IReadOnlyList<string> patterns)
{
    private readonly List<(string Text, ResetExclusions Pattern)> _patterns =
        [.. patterns.Distinct().Select(pattern => (pattern, new ResetExclusions([pattern])))];

    private readonly ConcurrentDictionary<string, bool> _matched = [];

    public IReadOnlyList<string> Patterns => patterns;

    public IEnumerable<string> Matched => patterns.Where(_matched.ContainsKey);

    public IEnumerable<string> Unmatched => patterns.Except(_matched.Keys);

    public static string NameRow(string table, Field key) => $"{table}[{key.Name}={key.Value}]";

    public RunResult Apply(RunResult result)
    {
        if (_patterns.Count == 0)
        {
            return result;
        }

        var rows = result.Rows.Where(row => !IsIgnored(row)).Select(WithoutIgnoredFields);
        return result with { Rows = WithoutUnchanged(rows), Responses = [.. result.Responses.Select(ApplyToResponse)] };
    }

    /// <summary>Returns whether a pattern names the subject of a blind spot, or a table or field in its description.</summary>
    public bool Covers(string subject) =>
        Matches([subject, .. subject.Split(' ').Where(word => word.Contains('.', StringComparison.Ordinal))]);

    /// <summary>Returns whether a gap is only about data that is not compared anyway.</summary>
    public bool Covers(SweepGap gap) => gap.IsBlindSpot && gap.Subjects.All(Covers);

    /// <summary>Returns whether a request names all that it writes, and writes only ignored tables and columns.</summary>
    public bool CoversWrites(WireRequest request)
    {
        if (_patterns.Count == 0 || request is not { IsOutgoing: false, Footprint: { IsComplete: true, Writes.Count: > 0 } footprint })
        {
            return false;
        }

        var accesses = request.Statements.SelectMany(statement => statement.Tables).Where(access => access.Kind != TableAccessKind.Read)
            .ToLookup(access => access.Table, StringComparer.OrdinalIgnoreCase);
        return footprint.Writes.All(table => IsIgnored(table) || (accesses.Contains(table) && accesses[table].All(SetsIgnoredColumns)));

        bool IsIgnored(string name) => Matches([name, $"{request.Pattern.Server}.{name}"]);

        bool SetsIgnoredColumns(TableAccess access) => access is { Kind: TableAccessKind.Update, Columns.Count: > 0 }
            && access.Columns.All(column => IsIgnored($"{access.Table}.{column}"));
    }

    /// <summary>A record that has changed only in ignored fields has not changed.</summary>
    private static List<ResultRow> WithoutUnchanged(IEnumerable<ResultRow> rows)
    {
        var all = rows.ToList();
        var unchanged = new HashSet<ResultRow>(ReferenceEqualityComparer.Instance);
        foreach (var equal in all.GroupBy(row => (row.Source, string.Join('\n', row.Fields.Select(field => (field, field.Value is null))))))
        {
            var byKind = equal.ToLookup(row => row.Kind);
            foreach (var (removed, added) in byKind[RowKind.Removed].Zip(byKind[RowKind.Added]))
            {
                unchanged.UnionWith([removed, added]);
            }
        }

        return all.FindAll(row => !unchanged.Contains(row));
    }

    /// <summary>A qualified name may be given without its database.</summary>
    private static string[] ListTableNames(ResultRow row) =>
        [row.Table.Name, row.Table.QualifiedName, row.Table.QualifiedName.Split('.', 2)[^1], $"{row.Server}.{row.Table.Name}"];

    private ResultRow? ApplyToResponse(ResultRow? row)
    {
        if (row is null)
        {
            return null;
        }

        return Matches(ListTableNames(row)) ? row with { Fields = [], Headers = [] } : WithoutIgnoredFields(row);
    }

    private bool IsIgnored(ResultRow row)
    {
        var tables = ListTableNames(row);
        var keys = row.Table.KeyFields.Select(name => new Field(name, row.GetValue(name)));
        var rowNames = keys.SelectMany(key => tables.Select(table => NameRow(table, key)));
        return Matches([.. tables, row.Server, row.GetValue(row.Table.CacheKeyField) ?? row.Server]) || MatchesRow([.. rowNames])
            || MatchesCall(row.CallNames);
    }

    private ResultRow WithoutIgnoredFields(ResultRow row)
    {
        var tables = ListTableNames(row);
        return row with
        {
            Fields = [.. row.Fields.Where(IsKept)],
            Counterpart = row.Counterpart?.Where(IsKept).ToList(),
            Headers = [.. row.Headers.Where(IsKept)],
        };

        bool IsKept(Field field) => !Matches([.. ListPaths(field.Name).SelectMany(path => tables.Select(table => $"{table}.{path}"))]);
    }

    /// <summary>A field stands for those within it.</summary>
    private static IEnumerable<string> ListPaths(string name)
    {
        for (var end = 1; end < name.Length; end++)
        {
            if (name[end] is '.' or '[')
            {
                yield return name[..end];
            }
        }

        yield return name;
        yield return Field.ToColumn(name);
    }

    /// <summary>
    /// Only a pattern with brackets names a row. Otherwise <c>*.attempts</c> or <c>*cron*</c> could match a key by chance.
    /// </summary>
    private bool MatchesRow(string[] names) => Matches(names, pattern => pattern.EndsWith(']'));

    /// <summary>Only a pattern with a slash or a space names a call. Otherwise <c>*audit*</c> could match a path by chance.</summary>
    private bool MatchesCall(string[] names) => Matches(names, pattern => pattern.AsSpan().ContainsAny('/', ' '));

    private bool Matches(string[] names, Func<string, bool>? isEligible = null)
    {
        var hasMatched = false;
        foreach (var (text, pattern) in _patterns)
        {
            if (isEligible?.Invoke(text) != false && pattern.Contains(names))
            {
                _matched[text] = true;
                hasMatched = true;
            }
        }

        return hasMatched;
    }
}
