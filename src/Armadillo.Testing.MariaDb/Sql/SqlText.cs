using System.Text.RegularExpressions;

namespace Armadillo.Testing.MariaDb.Sql;

/// <summary>Writes names and values so that they mean the same in every SQL mode, and tells code from strings and comments.</summary>
internal static partial class SqlText
{
    /// <summary>Matches a comment, but not one that the server executes.</summary>
    public const string Comment = @"--(?=\s)[^\n]*|\#[^\n]*|/\*(?!M?!)[\s\S]*?\*/";

    /// <summary>Matches a string in single quotes.</summary>
    public const string StringLiteral = @"'(?>[^'\\]+|\\[\s\S])*'";

    /// <summary>Matches text in backticks or double quotes.</summary>
    public const string QuotedName = @"`[^`]*`|""(?>[^""\\]+|\\[\s\S])*""";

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
    public static string Mask(string script) =>
        CommentOrQuotedText().Replace(script, match => new string(match.Groups["comment"].Success ? ' ' : '_', match.Length));

    /// <summary>Replaces comments and strings in single quotes with spaces. Quoted names and all offsets stay the same.</summary>
    public static string MaskValues(string script) =>
        CommentOrQuotedText().Replace(script, match => match.ValueSpan[0] is '`' or '"' ? match.Value : new string(' ', match.Length));

    [GeneratedRegex($"(?<comment>{Comment})|{StringLiteral}|{QuotedName}")]
    private static partial Regex CommentOrQuotedText();
}
