using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Scripts;
using Armadillo.Testing.Postgres.Programs;

namespace Armadillo.Testing.Postgres.Data;

/// <summary>A statement of a migration that chooses the owner of an object.</summary>
/// <param name="Script">The name of the migration, or the path of a file that it includes.</param>
/// <param name="Line">Its line, counted from 1.</param>
/// <param name="Clause">The words that name the owner, such as <c>OWNER TO postgres</c>.</param>
/// <param name="Role">The owner.</param>
/// <param name="ObjectName">The name without its schema; null when the statement applies to whatever is created after it.</param>
internal sealed partial record OwnerStatement(string Script, int Line, string Clause, string Role, string? ObjectName)
{
    private const string Identifier = """(("[^"\n]*")+|[\w$%]+)""";

    /// <summary>Whether pg_dump has written it: the comment that heads its object names the same owner.</summary>
    public bool IsFromDump { get; private init; }

    /// <summary>Lists those of a migration and of the files that it includes.</summary>
    public static List<OwnerStatement> List(Migration migration) => [.. Read(migration).SelectMany(file => Parse(file.Name, file.Text))];

    /// <summary>Returns whether a migration may have any from a dump. It is much faster than <see cref="List"/>.</summary>
    public static bool MayBeDump(Migration migration) =>
        Read(migration).Exists(file => file.Text.Contains("; Owner: ", StringComparison.Ordinal));

    private static List<(string Name, string Text)> Read(Migration migration)
    {
        if (migration.Code is not null)
        {
            return [];
        }

        var text = Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(migration.ReadScript().Text));
        var included = migration.FilePath is { } path ? SqlFiles.FindWithDependencies([path], includesData: false).Skip(1) : [];
        return [(migration.Name, text), .. included.Select(file => (file, SqlFiles.ReadText(file)))];
    }

    private static IEnumerable<OwnerStatement> Parse(string script, string text)
    {
        var matches = StatementOrComment().Matches(text).Where(match => !match.Groups["skipped"].Success).ToList();
        var (line, position) = (1, 0);
        var isFromDump = false;
        foreach (var (index, match) in matches.Index().Where(entry => entry.Item.Groups["role"].Success))
        {
            line += ScriptFile.GetLine(text[position..match.Index], match.Index - position) - 1;
            position = match.Index;
            var role = Unquote(match.Groups["role"].Value);
            var name = match.Groups["name"].Success ? Unquote(match.Groups["name"].Value) : null;

            // pg_dump changes the session's user before the heading of an object, and an object's owner after it.
            var heading = matches.ElementAtOrDefault(name is null ? index + 1 : index - 1);

            // Since version 17, large objects share a heading.
            isFromDump = heading?.Groups["owner"].Value == role
                || (isFromDump && match.Value.StartsWith("ALTER LARGE OBJECT", StringComparison.Ordinal));
            yield return new OwnerStatement(script, line, match.Groups["clause"].Value, role, name) { IsFromDump = isFromDump };
        }
    }

    private static string Unquote(string name) => name is ['"' or '\'', .. var quoted, _]
        ? quoted.Replace("\"\"", "\"", StringComparison.Ordinal)
        : name.ToLowerInvariant();

    [GeneratedRegex(
        $$"""
        --\ (Data\ for\ )?Name:\ .*;\ Type:\ .*;\ Owner:\ (?<owner>[^;\r\n]*)
        |--\ PostgreSQL\ database\ dump\ complete
        |(?<skipped>--.*|\nCOPY\ .*\ FROM\ stdin;(?s:.*?)(\n\\\.|\z))
        |\bALTER\s+(?!DATABASE\b)((MATERIALIZED|FOREIGN|LARGE)\s+)?\w+\s+(IF\s+EXISTS\s+)?(ONLY\s+)?
            ({{Identifier}}\.)*(?<name>(?>{{Identifier}}))[^;]{0,4000}?\b(?<clause>OWNER\s+TO\s+(?<role>{{Identifier}}))
        |\bCREATE\s+SCHEMA\s+(IF\s+NOT\s+EXISTS\s+)?(?<name>{{Identifier}})\s+(?<clause>AUTHORIZATION\s+(?<role>{{Identifier}}))
        |\b(?<clause>SET\s+(LOCAL\s+)?(SESSION\s+AUTHORIZATION|ROLE(\s+TO)?)\s+(?!(DEFAULT|NONE)\b)(?<role>'[^'\n]+'|{{Identifier}}))\s*;
        """,
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex StatementOrComment();
}
