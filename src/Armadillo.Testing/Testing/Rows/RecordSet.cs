using System.ComponentModel;

namespace Armadillo.Testing.Records;

/// <summary>The tables of one server at one moment.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RecordSet
{
    private readonly IReadOnlySet<string>? _wanted;

    /// <param name="wanted">The names of the tables that the actions write, in lower case; null for all.</param>
    internal RecordSet(IReadOnlySet<string>? wanted) => _wanted = wanted;

    /// <summary>A table with more records is not compared, so a reader need not read more than one beyond.</summary>
    public int MaxRecords { get; internal init; } = RecordTable.MaxRecords;

    /// <summary>
    /// Whether the records are compared with those on the other side of a reset. The reader then leaves out what the reset restores only
    /// approximately, such as the time at which a key expires.
    /// </summary>
    public bool IsComparedAcrossReset { get; internal init; }

    /// <summary>Is called for each record. Its exception ends the read.</summary>
    internal Action<string>? OnRecord { get; init; }

    internal Dictionary<string, RecordTable> Tables { get; } = [];

    /// <summary>The tables of an earlier read, whose unchanged parts need not be read again.</summary>
    internal IReadOnlyDictionary<string, RecordTable>? Earlier { get; init; }

    /// <summary>The names of tables that are not wanted in any case, in lower case.</summary>
    internal HashSet<string> Skipped { get; init; } = [];

    internal HashSet<string> Gaps { get; } = [];

    /// <summary>The tables that were left out because the spec excludes them from the reset.</summary>
    internal HashSet<string> Excluded { get; } = [];

    /// <summary>The names of the tables that the actions are known to write, in lower case.</summary>
    internal IReadOnlySet<string> Written { get; init; } = new HashSet<string>();

    /// <summary>
    /// The ranges to which the reader moves the sequences of the tables that <see cref="IsWritten"/> names, and those of no table. It moves
    /// only what the reset sets back. It is <see langword="null"/> when nothing may be moved.
    /// </summary>
    public KeyRanges? KeyRanges { get; internal init; }

    /// <summary>Returns whether the actions are known to write a table.</summary>
    /// <param name="name">Its name, in any letter case.</param>
    public bool IsWritten(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return Written.Contains(name.ToLowerInvariant());
    }

    /// <summary>Reports a wanted table that is not read, because the spec excludes it from the reset.</summary>
    /// <param name="name">Its name.</param>
    public void AddExcluded(string name) => Excluded.Add(name);

    /// <summary>Returns whether a table must be read. One that no action writes need not.</summary>
    /// <param name="name">Its name as the footprints of requests have it, in any letter case.</param>
    public bool Wants(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        name = name.ToLowerInvariant();
        return !Skipped.Contains(name) && (_wanted?.Contains(name) ?? true);
    }

    /// <summary>Returns a table, and adds it if it is new.</summary>
    /// <param name="name">Its name in reports, for example <c>orders</c>.</param>
    /// <param name="qualifiedName">A name that is unique on the server, for example <c>shop.public.orders</c>.</param>
    public RecordTable GetTable(string name, string qualifiedName)
    {
        if (!Tables.TryGetValue(qualifiedName, out var table))
        {
            table = Tables[qualifiedName] = new RecordTable(name, qualifiedName) { OnRecord = OnRecord };
            table.EarlierParts = Earlier?.GetValueOrDefault(qualifiedName)?.Parts;
        }

        return table;
    }

    /// <summary>Reports data that cannot be read. The summary of the sweep lists it under <c>Not covered</c>.</summary>
    /// <param name="description">For example <c>the values of keys of the type ReJSON-RL</c>.</param>
    public void AddGap(string description) => Gaps.Add(description);
}
