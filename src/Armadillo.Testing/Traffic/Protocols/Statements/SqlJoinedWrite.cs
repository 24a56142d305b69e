namespace Armadillo.Testing.Protocols;

/// <summary>An UPDATE or DELETE of MariaDB or MySQL that names its tables in a join, and the changed ones by their aliases.</summary>
/// <param name="Written">The tables that it changes.</param>
/// <param name="Read">The other tables of the join.</param>
/// <param name="End">The position after the join.</param>
internal sealed record SqlJoinedWrite(List<string> Written, List<string> Read, int End)
{
    private static readonly string[] _modifiers = ["ONLY", "IGNORE", "LOW_PRIORITY", "QUICK"];
    private static readonly string[] _ends = ["WHERE", "ORDER", "LIMIT", "RETURNING"];

    private static readonly string[] _wordsAfterTable =
        ["ON", "USING", "JOIN", "STRAIGHT_JOIN", "INNER", "LEFT", "RIGHT", "CROSS", "NATURAL", "USE", "FORCE", "IGNORE", "PARTITION"];

    /// <summary>Returns null for a statement that has its only target after its verb.</summary>
    /// <param name="terms">The statement.</param>
    /// <param name="verb">The position of the word that begins the change.</param>
    public static SqlJoinedWrite? Find(List<SqlTerm> terms, int verb)
    {
        var start = verb + 1 + terms.Skip(verb + 1).TakeWhile(term => term.IsAny(_modifiers)).Count();
        if (terms[verb].Is("UPDATE"))
        {
            return FindUpdate(terms, start);
        }

        return terms[verb].Is("DELETE") && start < terms.Count ? FindDeletion(terms, start) : null;
    }

    private static SqlJoinedWrite? FindUpdate(List<SqlTerm> terms, int start)
    {
        var join = SqlClauses.ReadUntil(terms, start, "SET");
        var sources = ListSources(join);
        if (sources.Count < 2)
        {
            return null;
        }

        // Only the schema tells the table of a column without an alias.
        var assignments = SqlClauses.SplitAt(SqlClauses.ReadUntil(terms, start + join.Count + 1, _ends), ",");
        var targets = assignments.Select(assignment => assignment.TakeWhile(term => term.Word != "=").ToList())
            .Select(column => column is [.., var alias, { Word: "." }, _] ? alias.Name : sources[0].Alias);
        return Create(targets, sources, start + join.Count);
    }

    /// <summary>The forms are <c>DELETE targets FROM join</c> and <c>DELETE FROM targets USING join</c>.</summary>
    private static SqlJoinedWrite? FindDeletion(List<SqlTerm> terms, int start)
    {
        var (first, separator) = terms[start].Is("FROM") ? (start + 1, "USING") : (start, "FROM");
        var list = SqlClauses.ReadUntil(terms, first, [separator, .. _ends]);
        if (terms.ElementAtOrDefault(first + list.Count)?.Is(separator) != true)
        {
            return null;
        }

        var join = SqlClauses.ReadUntil(terms, first + list.Count + 1, _ends);
        var sources = ListSources(join);
        var targets = SqlClauses.SplitAt(list, ",").Select(SqlClauses.FindTable).OfType<SqlTerm>().Select(term => term.Name);

        // In PostgreSQL, the join has only the other tables.
        return Create(targets, sources, first + list.Count + 1 + join.Count) is { Written.Count: > 0 } write ? write : null;
    }

    private static SqlJoinedWrite Create(IEnumerable<string> targets, List<Source> sources, int end)
    {
        var aliases = targets.ToHashSet(StringComparer.OrdinalIgnoreCase);
        var isWritten = sources.ToLookup(source => aliases.Contains(source.Alias), source => source.Table);
        return new SqlJoinedWrite([.. isWritten[true]], [.. isWritten[false]], end);
    }

    private static List<Source> ListSources(List<SqlTerm> join)
    {
        var sources = new List<Source>();
        foreach (var item in SqlClauses.SplitAt(join, ",", "JOIN", "STRAIGHT_JOIN"))
        {
            foreach (var table in SqlClauses.ListFirstTables(item))
            {
                var next = item.Skip(item.IndexOf(table) + 1).FirstOrDefault(term => !term.Is("AS"));
                var hasAlias = next is { IsName: true } && !next.IsAny(_wordsAfterTable);
                sources.Add(new Source(table.Name, hasAlias ? next!.Name : table.Name));
            }
        }

        return sources;
    }

    private sealed record Source(string Table, string Alias);
}
