namespace Armadillo.Testing.Protocols;

/// <summary>Lists the values of an SQL statement, each with the column that gets it or is compared with it.</summary>
internal static class SqlValues
{
    public static List<StatementValue> List(List<SqlTerm> terms)
    {
        var inserted = FindInsertedColumns(terms);
        var values = new List<StatementValue>();
        var name = "";
        foreach (var (index, term) in terms.Index())
        {
            if (term.Value is { } value)
            {
                values.Add(value with { Name = name.Length > 0 ? name : inserted.GetValueOrDefault(index, "") });
            }
            else if (term.IsAny("=", "LIKE", "ILIKE", "IN") || (term.Word == ">" && index > 0 && terms[index - 1].Word == "<"))
            {
                name = FindComparedName(terms, index);
            }
            else if (term.Word == ")" || (term.IsName && terms.ElementAtOrDefault(index + 1)?.Word != "(") || term.Is("VALUES"))
            {
                name = "";
            }
        }

        return values;
    }

    /// <summary>A string before the operator is the member of a document, as in <c>settings-&gt;&gt;'token' = 'x'</c>.</summary>
    private static string FindComparedName(List<SqlTerm> terms, int comparison)
    {
        var index = comparison - 1;
        if (index > 0 && terms[index].IsAny("<", ">", "!", ":", "NOT"))
        {
            index--;
        }

        return terms.ElementAtOrDefault(index) switch
        {
            { IsName: true } column => column.Name,
            { Value: { IsString: true, Text: { } member } } => member,
            _ => "",
        };
    }

    /// <summary>Returns the column for each term in the rows of an <c>INSERT</c>, by the position of the term.</summary>
    private static Dictionary<int, string> FindInsertedColumns(List<SqlTerm> terms)
    {
        var found = new Dictionary<int, string>();
        var columns = new List<string>();
        var part = InsertPart.None;
        var (depth, verbDepth, rowDepth, position) = (0, 0, 0, 0);
        foreach (var (index, term) in terms.Index())
        {
            depth += term.Nesting;
            if (term.Is("INSERT") || (term.Is("REPLACE") && index == 0))
            {
                (part, verbDepth) = (InsertPart.Target, depth);
                columns.Clear();
            }
            else if (part == InsertPart.Target && depth == verbDepth && term.IsAny("VALUES", "VALUE", "SELECT"))
            {
                // OVERRIDING SYSTEM VALUE comes before the rows.
                var isOption = terms[index - 1].IsAny("SYSTEM", "USER") && term.Is("VALUE");
                (part, rowDepth, position) = (isOption ? part : InsertPart.Rows, term.Is("SELECT") ? depth : depth + 1, 0);
            }
            else if (part == InsertPart.Target && depth > verbDepth && term.IsName)
            {
                columns.Add(term.Name);
            }
            else if (part == InsertPart.Rows && term.Word == "," && depth <= rowDepth)
            {
                position = depth < rowDepth ? 0 : position + 1;
            }
            else if (part == InsertPart.Rows && (depth < verbDepth || (depth == verbDepth && term.IsAny("FROM", "ON", "RETURNING"))))
            {
                part = InsertPart.None;
            }
            else if (part == InsertPart.Rows && term.Value is not null && position < columns.Count)
            {
                found[index] = columns[position];
            }
        }

        return found;
    }

    private enum InsertPart
    {
        None,
        Target,
        Rows,
    }
}
