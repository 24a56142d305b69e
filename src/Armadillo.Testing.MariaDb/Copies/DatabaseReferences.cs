using System.Collections;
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
    public string Redirect(string definitions, string target)
    {
        var isInsideToken = new BitArray(definitions.Length);
        foreach (var (start, token) in SqlText.FindCommentsAndQuotes(definitions))
        {
            for (var position = start + 1; position < token.End; position++)
            {
                isInsideToken[position] = true;
            }
        }

        return _token.Replace(definitions, match =>
        {
            var member = match.Groups["member"];
            var name = member.Value.Trim('`', '"').Replace("``", "`", StringComparison.Ordinal);
            var isReference = !isInsideToken[match.Index] && (!member.Success || name == "*" || objects.Contains(name));
            return isReference ? SqlText.Quote(target) : match.Value;
        });
    }

    private static Regex CreateToken(string database)
    {
        var bare = PlainName().IsMatch(database) ? $@"|{Regex.Escape(database)}(?![\w$\x80-\xff])" : "";
        var name = $"({Regex.Escape(SqlText.Quote(database))}(?!`)|\"{Regex.Escape(database.Replace("\"", "\"\""))}\"{bare})";
        return new Regex(
            $@"(?<=\bDATABASE ){name}"
                + $@"|(?<![\w$.@]){name}(?=\s*\.\s*(?<member>(`[^`]*`)+|""[^""]*""|[\w$\x80-\xff]+|\*(?= TO )))",
            RegexOptions.ExplicitCapture);
    }

    [GeneratedRegex(@"^(?!\d+\z)[\w$\x80-\xff]+\z")]
    private static partial Regex PlainName();
}
