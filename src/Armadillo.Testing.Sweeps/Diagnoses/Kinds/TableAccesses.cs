using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Diagnoses;

/// <summary>Lists the table accesses of a request, and tells whether two accesses concern the same rows.</summary>
internal static class TableAccesses
{
    /// <summary>The rules compare all accesses of a run with each other, so a long batch is represented by its beginning.</summary>
    private const int MaxCountOfKind = 25;

    /// <summary>Returns the accesses of all statements of a request. A message or a call counts as a write to its server.</summary>
    public static List<TableAccess> List(WireRequest request)
    {
        if (request.IsOutgoing)
        {
            // An acknowledgement carries nothing.
            return request.Content is null ? [] : [new TableAccess(TableAccessKind.OtherWrite, request.Pattern.Server) { Filter = "" }];
        }

        var counts = new Dictionary<(TableAccessKind Kind, string Table), int>();
        var accesses = new List<TableAccess>();
        foreach (var access in request.Statements.SelectMany(statement => statement.Tables))
        {
            var key = (access.Kind, access.Table);
            counts[key] = counts.GetValueOrDefault(key) + 1;
            if (counts[key] <= MaxCountOfKind)
            {
                accesses.Add(access);
            }
        }

        return accesses;
    }

    public static bool IsOn(this TableAccess access, string table) => access.Table.Equals(table, StringComparison.OrdinalIgnoreCase);

    public static bool Writes(this TableAccess access, string column) => access.Columns.Contains(column, StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns whether the filters prove that two accesses have no row in common.</summary>
    public static bool HasOtherRowsThan(this TableAccess access, TableAccess other) => !access.IsOn(other.Table)
        || ListCommonConditions(access, other).Any(column => access.Conditions[column] != other.Conditions[column]);

    /// <summary>Returns whether an access inserts a row that the filter of another cannot select.</summary>
    public static bool InsertsOutsideOf(this TableAccess access, TableAccess other) => access.Kind == TableAccessKind.Insert
        && other.Conditions.Any(condition => access.Values.TryGetValue(condition.Key, out var value) && value != condition.Value);

    /// <summary>Returns whether the filter of an update still selects the row that another update has just changed.</summary>
    public static bool MatchesRowOf(this TableAccess access, TableAccess other) =>
        access is { HasFurtherCondition: false, Kind: TableAccessKind.Update } && other.Kind == TableAccessKind.Update
            && access.HasSameFilterAs(other) && access.IsOn(other.Table) && !access.Conditions.Keys.Any(column => Changes(other, column));

    /// <summary>Returns whether the filters show that two accesses mean the same row.</summary>
    public static bool HasSameRowAs(this TableAccess access, TableAccess other) =>
        !access.HasOtherRowsThan(other) && (access.HasSameFilterAs(other) || ListCommonConditions(access, other).Any());

    public static bool HasSameFilterAs(this TableAccess access, TableAccess? other) =>
        access.Filter is not null && access.Filter == other?.Filter;

    /// <summary>A column that one of the two accesses writes can have both values in the same row.</summary>
    private static IEnumerable<string> ListCommonConditions(TableAccess access, TableAccess other) =>
        access.Conditions.Keys.Where(column => other.Conditions.ContainsKey(column) && !Changes(access, column) && !Changes(other, column));

    /// <summary>A document that is replaced as a whole gets its own id again.</summary>
    private static bool Changes(TableAccess access, string column) =>
        access.Writes(column) && access.Values.GetValueOrDefault(column) != access.Conditions.GetValueOrDefault(column);
}
