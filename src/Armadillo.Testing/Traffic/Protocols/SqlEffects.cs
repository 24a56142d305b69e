namespace Armadillo.Testing.Protocols;

/// <summary>A place where a statement may run code that only the schema knows: a call, or a write that may fire triggers.</summary>
/// <param name="Verb"><c>CALL</c>, <c>INSERT</c>, <c>UPDATE</c>, <c>DELETE</c> or <c>TRUNCATE</c>.</param>
/// <param name="Name">The routine or the table, in lower case and without its schema.</param>
internal sealed record SqlEntry(string Verb, string Name)
{
    public const string Call = "CALL";
}

/// <summary>What SQL statements do that no row shows, and where they may do more.</summary>
internal sealed class SqlEffects
{
    private const int MaxCount = 500;

    private readonly HashSet<(string Name, string? Table)> _effects = [];
    private readonly HashSet<SqlEntry> _entries = [];

    public IReadOnlyCollection<SqlEntry> Entries => _entries;

    /// <param name="name">For example <c>DROP TABLE</c>.</param>
    /// <param name="table">The table or index that it concerns, if it does not last when that is temporary.</param>
    public void Add(string name, string? table = null)
    {
        if (_effects.Count < MaxCount)
        {
            _effects.Add((name, table));
        }
    }

    public void Add(SqlEntry entry)
    {
        if (_entries.Count < MaxCount)
        {
            _entries.Add(entry);
        }
    }

    public void Add(SqlEffects other)
    {
        foreach (var (name, table) in other._effects)
        {
            Add(name, table);
        }

        foreach (var entry in other._entries)
        {
            Add(entry);
        }
    }

    /// <param name="temporary">The names of temporary tables and their indexes.</param>
    public List<string> ListLasting(IReadOnlySet<string> temporary) =>
        [.. _effects.Where(effect => effect.Table is null || !temporary.Contains(effect.Table)).Select(effect => effect.Name).Distinct()];
}
