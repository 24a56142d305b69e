namespace Armadillo.Testing.Protocols;

/// <summary>A place where an SQL statement changes tables.</summary>
/// <param name="Position">The position of the word that the tables follow.</param>
/// <param name="Verb">The verb in upper case, such as <c>INSERT</c>, <c>TRUNCATE</c> or <c>LOAD</c>.</param>
/// <param name="Tables">The changed tables, without quotes and schema; none when the statement does not show them.</param>
internal sealed record SqlWrite(int Position, string Verb, IReadOnlyList<string> Tables)
{
    /// <summary>Each search for a join takes a pass over the statement.</summary>
    private const int MaxJoinSearches = 100;

    /// <summary>The join that names the tables; null when they follow the verb.</summary>
    public SqlJoinedWrite? Join { get; private init; }

    /// <summary>Returns the writes of a statement by their positions.</summary>
    /// <param name="tokens">The tokens of the statement.</param>
    /// <param name="start">The position of its verb, which follows the beginning of a block in a routine.</param>
    public static Dictionary<int, SqlWrite> FindAll(List<string> tokens, int start = 0)
    {
        var writes = new Dictionary<int, SqlWrite>();
        List<SqlTerm>? terms = null;
        for (var index = 0; index < tokens.Count; index++)
        {
            if (FindVerb(tokens, index, start) is not { } verb)
            {
                continue;
            }

            var write = new SqlWrite(index, verb, SqlSummary.FindTable(tokens, index) is { } table ? [table] : []);
            if (verb is "UPDATE" or "DELETE" or "TRUNCATE" && writes.Count < MaxJoinSearches)
            {
                terms ??= [.. tokens.Select((token, position) => new SqlTerm(token, position, position + 1))];
                write = write.WithFurtherTables(terms);
            }

            writes.Add(index, write);
        }

        return writes;
    }

    private static string? FindVerb(List<string> tokens, int index, int start)
    {
        var word = tokens[index].ToUpperInvariant();
        return word switch
        {
            "INSERT" or "UPDATE" or "DELETE" or "MERGE" or "REPLACE" or "COPY" or "TRUNCATE"
                when index == start || SqlSummary.IsWritingVerb(tokens, index) => word,
            "INTO" when index > start && tokens[start].Equals("LOAD", StringComparison.OrdinalIgnoreCase) => "LOAD",
            _ => null,
        };
    }

    private SqlWrite WithFurtherTables(List<SqlTerm> terms)
    {
        if (Verb == "TRUNCATE")
        {
            var items = SqlClauses.SplitAt(SqlClauses.ReadUntil(terms, Position + 1), ",");
            return this with { Tables = [.. items.Select(SqlClauses.FindTable).OfType<SqlTerm>().Select(table => table.Name)] };
        }

        return SqlJoinedWrite.Find(terms, Position) is { } join ? this with { Tables = join.Written, Join = join } : this;
    }
}
