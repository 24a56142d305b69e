using System.Text.RegularExpressions;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Copies;

/// <summary>Makes definitions that name the migrated database refer to a copy of it.</summary>
/// <param name="database">The name of the database.</param>
/// <param name="objects">The objects of the database. Before any other name, the database's is that of a table or an alias.</param>
internal sealed partial class DatabaseReferences(string database, IReadOnlySet<string> objects)
{
    private readonly Regex _token = CreateToken(database);

    /// <summary>Replaces the name of the database with its quotes, except in strings and comments.</summary>
    /// <param name="definitions">The statements.</param>
    /// <param name="target">The new name. It gets backticks, which are valid in every SQL mode.</param>
    public string Redirect(string definitions, string target) => _token.Replace(definitions, match =>
    {
        var member = match.Groups["member"];
        var name = member.Value.Trim('`', '"').Replace("``", "`", StringComparison.Ordinal);
        return match.Groups["database"].Success && (!member.Success || name == "*" || objects.Contains(name))
            ? SqlText.Quote(target)
            : match.Value;
    });

    private static Regex CreateToken(string database)
    {
        var bare = PlainName().IsMatch(database) ? $@"|{Regex.Escape(database)}(?![\w$\x80-\xff])" : "";
        var name = $"({Regex.Escape(SqlText.Quote(database))}(?!`)|\"{Regex.Escape(database.Replace("\"", "\"\""))}\"{bare})";
        return new Regex(
            $@"(?<=\bDATABASE )(?<database>{name})"
                + $@"|(?<![\w$.@])(?<database>{name})(?=\s*\.\s*(?<member>(`[^`]*`)+|""[^""]*""|[\w$\x80-\xff]+|\*(?= TO )))"
                + $"|{SqlText.Comment}|{SqlText.StringLiteral}|{SqlText.QuotedName}",
            RegexOptions.ExplicitCapture);
    }

    [GeneratedRegex(@"^(?!\d+\z)[\w$\x80-\xff]+\z")]
    private static partial Regex PlainName();
}
