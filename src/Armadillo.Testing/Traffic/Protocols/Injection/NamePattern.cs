using System.IO.Enumeration;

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

    /// <summary>Only the star is a wildcard. Keys and addresses may have the other characters that the matcher knows.</summary>
    public static bool IsLike(string text, string pattern, bool ignoresCase)
    {
        var escaped = pattern.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("?", @"\?", StringComparison.Ordinal);
        return pattern == "*" || FileSystemName.MatchesSimpleExpression(escaped, text, ignoresCase);
    }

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
