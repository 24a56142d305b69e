namespace Armadillo.Testing.Protocols;

/// <summary>Reads the statements that create, alter or drop something. Their names leave out the object, which may be a value.</summary>
internal sealed class SqlDefinitions
{
    private const int MaxTemporaryCount = 1000;

    private static readonly HashSet<string> _kinds =
    [
        "AGGREGATE", "CAST", "COLLATION", "DATABASE", "DOMAIN", "EVENT", "EXTENSION", "FUNCTION", "GROUP", "INDEX", "OPERATOR", "OWNED",
        "POLICY", "PRIVILEGES", "PROCEDURE", "PUBLICATION", "ROLE", "RULE", "SCHEMA", "SEQUENCE", "SERVER", "STATISTICS", "SUBSCRIPTION",
        "SYSTEM", "TABLE", "TABLESPACE", "TRIGGER", "TYPE", "USER", "VIEW",
    ];

    private readonly HashSet<string> _temporary = [];

    /// <summary>The temporary tables, and their indexes, that the statements have created.</summary>
    public IReadOnlySet<string> Temporary => _temporary;

    /// <summary>Reads a statement that begins with <c>CREATE</c>, <c>ALTER</c> or <c>DROP</c>.</summary>
    /// <param name="words">Its tokens, with keywords in upper case.</param>
    /// <param name="effects">Gets its effect.</param>
    public void Read(string[] words, SqlEffects effects)
    {
        var kind = Array.FindIndex(words, _kinds.Contains);
        if (kind < 0)
        {
            effects.Add(words[0]);
            return;
        }

        var name = $"{words[0]} {words[kind]}";
        var target = FindName(words, kind + 1);
        if (words[..kind].Any(IsTemporaryMark) || target.IsTemporary)
        {
            AddTemporary(target.Name);
        }
        else if (name == "CREATE INDEX")
        {
            ReadIndex(words, target.Name, effects);
        }
        else if (words[0] == "CREATE" || words[kind] is not ("TABLE" or "INDEX" or "VIEW" or "SEQUENCE"))
        {
            _temporary.Remove(target.Name);
            effects.Add(name);
        }
        else
        {
            effects.Add(name, target.Name);
            while (words[0] == "DROP" && words.ElementAtOrDefault(target.End) == ",")
            {
                target = FindName(words, target.End + 1);
                effects.Add(name, target.Name);
            }
        }
    }

    /// <summary>Reads a query whose <c>INTO</c> creates a table.</summary>
    /// <param name="words">The tokens after that word.</param>
    /// <param name="effects">Gets its effect.</param>
    public void ReadInto(string[] words, SqlEffects effects)
    {
        var marks = words.TakeWhile(word => IsTemporaryMark(word) || word is "LOCAL" or "GLOBAL" or "TABLE").ToList();
        var target = FindName(words, marks.Count);
        if (marks.Exists(IsTemporaryMark) || target.IsTemporary)
        {
            AddTemporary(target.Name);
        }
        else
        {
            effects.Add("SELECT INTO");
        }
    }

    private static bool IsTemporaryMark(string word) => word is "TEMP" or "TEMPORARY";

    private static (string Name, bool IsTemporary, int End) FindName(string[] words, int start)
    {
        var index = start;
        while (words.ElementAtOrDefault(index) is "IF" or "NOT" or "EXISTS" or "ONLY" or "CONCURRENTLY")
        {
            index++;
        }

        var isTemporary = words.ElementAtOrDefault(index) == "PG_TEMP";
        while (words.ElementAtOrDefault(index + 1) == ".")
        {
            index += 2;
        }

        return (words.ElementAtOrDefault(index)?.TrimStart('"') ?? "", isTemporary, index + 1);
    }

    private void ReadIndex(string[] words, string index, SqlEffects effects)
    {
        var table = FindName(words, Array.IndexOf(words, "ON") + 1);
        if (table.IsTemporary || _temporary.Contains(table.Name))
        {
            AddTemporary(index);
        }
        else
        {
            effects.Add("CREATE INDEX");
        }
    }

    private void AddTemporary(string name)
    {
        if (_temporary.Count >= MaxTemporaryCount)
        {
            _temporary.Clear();
        }

        _temporary.Add(name);
    }
}
