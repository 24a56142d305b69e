namespace Armadillo.Testing.Protocols;

/// <summary>Cuts the terms of a statement into clauses and lists.</summary>
internal static class SqlClauses
{
    /// <summary>Each item takes a pass over its terms.</summary>
    private const int MaxNestedItems = 200;

    /// <summary>Returns the terms from a position to the end of its subquery, or to one of some words.</summary>
    public static List<SqlTerm> ReadUntil(List<SqlTerm> terms, int start, params string[] ends)
    {
        var depth = 0;
        var clause = new List<SqlTerm>();
        foreach (var term in terms.Skip(start))
        {
            depth += term.Nesting;
            if (depth < 0 || (depth == 0 && term.IsAny(ends)))
            {
                break;
            }

            clause.Add(term);
        }

        return clause;
    }

    /// <summary>Splits at the separators that are outside of all parentheses.</summary>
    public static List<List<SqlTerm>> SplitAt(List<SqlTerm> terms, params string[] separators)
    {
        List<List<SqlTerm>> parts = [[]];
        var depth = 0;
        foreach (var term in terms)
        {
            depth += term.Nesting;
            if (depth == 0 && term.IsAny(separators))
            {
                parts.Add([]);
            }
            else
            {
                parts[^1].Add(term);
            }
        }

        return parts;
    }

    /// <summary>Returns the table that an item of a list begins with, or those that begin the items of a join in parentheses.</summary>
    public static List<SqlTerm> ListFirstTables(List<SqlTerm> item)
    {
        var tables = new List<SqlTerm>();
        var pending = new Stack<List<SqlTerm>>([item]);
        for (var count = 0; count < MaxNestedItems && pending.TryPop(out var next); count++)
        {
            if (next is not [{ Word: "(" }, var first, ..])
            {
                tables.AddRange(FindTable(next) is { } table ? [table] : []);
            }
            else if (!first.IsAny("SELECT", "WITH", "VALUES"))
            {
                var inner = ReadUntil(next, 1, "UNION", "EXCEPT", "INTERSECT", "ORDER", "LIMIT");
                Enumerable.Reverse(SplitAt(inner, ",")).ToList().ForEach(pending.Push);
            }
        }

        return tables;
    }

    /// <summary>Returns the table that an item of a list begins with, without its schema; null for a subquery or a function.</summary>
    public static SqlTerm? FindTable(List<SqlTerm> item)
    {
        var name = item.SkipWhile(term => term.IsAny("ONLY", "LATERAL", "TABLE")).ToList();
        var last = 0;
        while (name.ElementAtOrDefault(last + 1)?.Word == "." && name.ElementAtOrDefault(last + 2)?.Word != "*")
        {
            last += 2;
        }

        return name.ElementAtOrDefault(last) is { IsName: true } table && name.ElementAtOrDefault(last + 1)?.Word != "(" ? table : null;
    }
}
