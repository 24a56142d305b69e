using System.Text.RegularExpressions;
using Armadillo.Testing.MariaDb.Launch;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Copies;

/// <summary>Makes definitions that name the migrated database refer to a copy of it.</summary>
internal static partial class DatabaseReferences
{
    private const string Name = $"(`{ServerLaunch.Database}`|\"{ServerLaunch.Database}\"|{ServerLaunch.Database}\\b)";

    /// <summary>Replaces the name of the database, except in strings and comments.</summary>
    /// <param name="definitions">The statements.</param>
    /// <param name="objects">The objects of the database. Before any other name, <c>app</c> is a table or an alias.</param>
    /// <param name="target">The new name, which needs no quotes.</param>
    public static string Redirect(string definitions, IReadOnlySet<string> objects, string target) => Token().Replace(definitions, match =>
    {
        var member = match.Groups["member"];
        var name = member.Value.Trim('`', '"').Replace("``", "`", StringComparison.Ordinal);
        return match.Groups["database"].Success && (!member.Success || name == "*" || objects.Contains(name))
            ? match.Value.Replace(ServerLaunch.Database, target, StringComparison.Ordinal)
            : match.Value;
    });

    [GeneratedRegex(
        $@"(?<=\bDATABASE )(?<database>{Name})"
            + $@"|(?<![\w$.@])(?<database>{Name})(?=\s*\.\s*(?<member>(`[^`]*`)+|""[^""]*""|[\w$\x80-\xff]+|\*(?= TO )))"
            + $"|{SqlText.Comment}|{SqlText.StringLiteral}|{SqlText.QuotedName}",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Token();
}
