using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.MariaDb.Sql;

/// <summary>Writes names and values so that they mean the same in every SQL mode, and tells code from strings and comments.</summary>
internal static class SqlText
{
    public static string Quote(string name) => $"`{name.Replace("`", "``", StringComparison.Ordinal)}`";

    public static string Literal(byte[]? value) => value is null ? "NULL" : $"x'{Convert.ToHexString(value)}'";

    public static string Literal(string value) => $"_utf8mb4 {Literal(System.Text.Encoding.UTF8.GetBytes(value))}";

    /// <summary>Writes a string where the syntax allows no other literal. The SQL mode must allow backslash escapes.</summary>
    public static string String(string value) =>
        $"'{value.Replace(@"\", @"\\").Replace("'", "''").Replace("\n", @"\n").Replace("\r", @"\r")}'";

    /// <summary>Returns a condition that compares a name byte by byte, whatever the collation of its column is.</summary>
    public static string IsExactly(string column, string name) =>
        $"CAST({column} AS BINARY) = {Literal(System.Text.Encoding.UTF8.GetBytes(name))}";

    /// <summary>Replaces comments with spaces and quoted text with underscores. All offsets stay the same.</summary>
    public static string Mask(string script) => Fill(script, static (kind, _) => kind == SqlTokenKind.Comment ? ' ' : '_');

    /// <summary>Replaces comments and strings in single quotes with spaces. Quoted names and all offsets stay the same.</summary>
    public static string MaskValues(string script) => Fill(script, static (_, first) => first is '`' or '"' ? null : ' ');

    /// <summary>Returns the start of each comment and quoted text, with its token.</summary>
    public static IEnumerable<(int Start, SqlToken Token)> FindCommentsAndQuotes(string script)
    {
        var position = 0;
        while (position < script.Length)
        {
            var token = SqlLexer.Read(script, position, SqlQuoting.Backticks);
            if (token.IsUnclosed)
            {
                // It may be part of a command of the client, so what follows is still code.
                position++;
                continue;
            }

            if (token.Kind is SqlTokenKind.Comment or SqlTokenKind.String or SqlTokenKind.QuotedName)
            {
                yield return (position, token);
            }

            position = token.End;
        }
    }

    private static string Fill(string script, Func<SqlTokenKind, char, char?> chooseFiller)
    {
        var result = script.ToCharArray();
        foreach (var (start, token) in FindCommentsAndQuotes(script))
        {
            if (chooseFiller(token.Kind, script[start]) is { } filler)
            {
                result.AsSpan(start..token.End).Fill(filler);
            }
        }

        return new string(result);
    }
}
