namespace Armadillo.Testing.Protocols.Injection;

/// <summary>The name of a table, a collection or a key in a selection.</summary>
internal sealed class NamePattern
{
    private readonly string _name;
    private readonly string? _schema;

    public NamePattern(string name)
    {
        var parts = name.Split(['.', '"', '`'], StringSplitOptions.RemoveEmptyEntries);
        _name = name;
        _schema = parts is [.., var schema, _] ? schema : null;
        PlainName = parts.LastOrDefault(name);
    }

    /// <summary>The name without its schema and quotes.</summary>
    public string PlainName { get; }

    /// <summary>Only the star is a wildcard. <c>FileSystemName</c> takes a question mark for one too, even when it is escaped.</summary>
    public static bool IsLike(string text, string pattern, bool ignoresCase)
    {
        var comparison = ignoresCase ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal;
        var (firstStar, lastStar) = (pattern.IndexOf('*', StringComparison.Ordinal), pattern.LastIndexOf('*'));
        if (firstStar < 0)
        {
            return text.Equals(pattern, comparison);
        }

        if (!text.AsSpan().StartsWith(pattern.AsSpan(..firstStar), comparison))
        {
            return false;
        }

        var rest = text.AsSpan(firstStar);
        var middle = pattern.AsSpan(firstStar..lastStar);
        foreach (var part in middle.Split('*'))
        {
            var index = rest.IndexOf(middle[part], comparison);
            if (index < 0)
            {
                return false;
            }

            rest = rest[(index + middle[part].Length)..];
        }

        return rest.EndsWith(pattern.AsSpan(lastStar + 1), comparison);
    }

    /// <summary>Returns whether it matches the name of a table, which may have the form <c>schema.table</c>.</summary>
    public bool IsNameOfTable(string name) =>
        IsLike(name, _name, ignoresCase: true) || IsLike(name, _schema is null ? PlainName : $"{_schema}.{PlainName}", ignoresCase: true);

    public override string ToString() => _name;

    public bool Matches(ProtocolRequest request, RequestStatement statement, TableAccess access)
    {
        if (IsLike(access.Table, _name, ignoresCase: statement.Keys.Count == 0))
        {
            return true;
        }

        if (!statement.IsSql || !IsLike(access.Table, PlainName, ignoresCase: true))
        {
            return false;
        }

        var defaultSchema = statement.Dialect.DefaultSchema ?? request.Database;
        return _schema is null || IsLike(access.Schema ?? defaultSchema ?? "", _schema, ignoresCase: true);
    }
}
