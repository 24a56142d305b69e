namespace Armadillo.Testing.Sweeps.Diagnoses;

/// <summary>What a statement does to a table, a collection or a group of keys.</summary>
internal enum UseKind
{
    Read,
    Insert,
    Update,
    Delete,

    /// <summary>It sets a key, whether that exists or not.</summary>
    Overwrite,

    /// <summary>Any other write, a message or a call.</summary>
    Other,
}

/// <summary>One use of a table within a request, as far as the text of the request shows it.</summary>
/// <param name="Kind">What it does.</param>
/// <param name="Table">The table as the request spells it. For a message or a call, the server.</param>
internal sealed record TableUse(UseKind Kind, string Table)
{
    /// <summary>The name under which the key of a key-value store is among <see cref="Conditions"/>.</summary>
    public const string KeyColumn = "key";

    /// <summary>The name under which the value of a key is among <see cref="Values"/>.</summary>
    public const string ValueColumn = "value";

    /// <summary>Whether the request is SQL, so that advice on SQL applies to it.</summary>
    public bool IsSql { get; init; }

    /// <summary>The text that selects its rows; empty for all rows.</summary>
    public string Filter { get; init; } = "";

    /// <summary>The columns that the filter requires to have one value.</summary>
    public IReadOnlyDictionary<string, string> Conditions { get; init; } = new Dictionary<string, string>();

    /// <summary>Whether its filter has more to it than one such condition, such as a version.</summary>
    public bool HasFurtherCondition { get; init; }

    /// <summary>The columns that it writes.</summary>
    public IReadOnlyList<string> Columns { get; init; } = [];

    /// <summary>The columns to which it writes a value of the client, as opposed to one that the server computes from the row.</summary>
    public IReadOnlyDictionary<string, string> Values { get; init; } = new Dictionary<string, string>();

    public bool IsOn(string table) => Table.Equals(table, StringComparison.OrdinalIgnoreCase);

    public bool Writes(string column) => Columns.Contains(column, StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns whether the filters prove that the two have no row in common.</summary>
    public bool HasOtherRowsThan(TableUse other) =>
        !IsOn(other.Table) || ListCommonConditions(other).Any(column => Conditions[column] != other.Conditions[column]);

    /// <summary>Returns whether it inserts a row that the filter of another use cannot select.</summary>
    public bool InsertsOutsideOf(TableUse other) => Kind == UseKind.Insert && IsSql
        && other.Conditions.Any(condition => Values.TryGetValue(condition.Key, out var value) && value != condition.Value);

    /// <summary>Returns whether its filter still selects the row that another update has just changed.</summary>
    public bool MatchesRowOf(TableUse other) =>
        !HasFurtherCondition && Kind == UseKind.Update && other.Kind == UseKind.Update && Filter == other.Filter
            && IsOn(other.Table) && !Conditions.Keys.Any(other.Changes);

    /// <summary>Returns whether the filters show that the two mean the same row.</summary>
    public bool HasSameRowAs(TableUse other) => !HasOtherRowsThan(other) && (Filter == other.Filter || ListCommonConditions(other).Any());

    /// <summary>A column that one of the two writes can have both values in the same row.</summary>
    private IEnumerable<string> ListCommonConditions(TableUse other) =>
        Conditions.Keys.Where(column => other.Conditions.ContainsKey(column) && !Changes(column) && !other.Changes(column));

    /// <summary>A document that is replaced as a whole gets its own id again.</summary>
    private bool Changes(string column) => Writes(column) && Values.GetValueOrDefault(column) != Conditions[column];
}
