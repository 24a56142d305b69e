using System.Text.RegularExpressions;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>
/// Finds the <see cref="PossibleSecrets"/> in the text of a request. No row may have them: a query only compares them, a transaction is
/// rolled back, and a sweep with an invariant reads no rows.
/// </summary>
internal static partial class StatementSecrets
{
    private const RegexOptions AnyCase = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture;

    /// <summary>A text may have been cut before the closing quote.</summary>
    private const string SqlString = @"'(?<value>([^'\\]|''|\\.)*)'?";

    private const string JsonString = @"""(?<value>([^""\\]|\\.)*)";

    /// <param name="text">The request.</param>
    /// <param name="outcome">What reports show of its response.</param>
    public static IEnumerable<string> Find(string text, string outcome)
    {
        var others = SqlVerb().IsMatch(text) ? ListSqlValues(text) : ListArguments(DocumentId().Replace(text, ""), outcome);
        return ListNamedValues(text).Concat(others).SelectMany(field => PossibleSecrets.Find(field.Name, field.Value!));
    }

    private static IEnumerable<Field> ListNamedValues(string text) =>
        NamedValue().Matches(text).Select(match => new Field(match.Groups["name"].Value, match.Groups["value"].Value));

    /// <summary>A string may be a document, whose members have names of their own.</summary>
    private static IEnumerable<Field> ListSqlValues(string sql) =>
        SqlToken().Matches(sql).Select(token => token.Groups["value"].Value)
            .SelectMany(value => ListNamedValues(value).Append(new Field("", value)))
            .Concat(InsertedColumns().Matches(sql).SelectMany(insert => ListInsertedValues(sql, insert)));

    private static IEnumerable<Field> ListInsertedValues(string sql, Match insert)
    {
        var columns = insert.Groups["columns"].Value.Split(',').Select(column => column.Trim(' ', '"', '`')).ToList();
        var rowDepth = insert.Groups["select"].Success ? 0 : 1;
        var (depth, position) = (0, 0);
        foreach (var token in SqlToken().Matches(sql, insert.Index + insert.Length).TakeWhile(token => token.Value != ";"))
        {
            switch (token.Value)
            {
                case "(":
                    depth++;
                    break;
                case ")":
                    depth--;
                    break;
                case "," when depth < rowDepth:
                    position = 0;
                    break;
                case "," when depth == rowDepth:
                    position++;
                    break;
                case ['\'', ..] when depth >= rowDepth && position < columns.Count:
                    yield return new Field(columns[position], token.Groups["value"].Value);
                    break;
            }
        }
    }

    /// <summary>In a command of plain words, a value follows its key, perhaps after a lifetime. A read gets it as the response.</summary>
    private static IEnumerable<Field> ListArguments(string command, string outcome)
    {
        yield return new Field("", command);
        yield return new Field("", outcome);
        var words = command.Split(' ').Skip(1).Where(word => !Lifetime().IsMatch(word)).ToList();
        if (!outcome.Contains(' ', StringComparison.Ordinal))
        {
            words.Add(outcome);
        }

        foreach (var (key, value) in words.Zip(words.Skip(1)))
        {
            yield return new Field(key, value);
        }
    }

    [GeneratedRegex(@"\b(SELECT|INSERT\s+(IGNORE\s+)?INTO|UPDATE\s.*\sSET|DELETE\s+FROM|MERGE\s+INTO|REPLACE\s+INTO|CALL)\s", AnyCase)]
    private static partial Regex SqlVerb();

    [GeneratedRegex(SqlString + "|[(),;]", AnyCase)]
    private static partial Regex SqlToken();

    [GeneratedRegex(
        @"\b(INSERT|REPLACE)\b[^(;]*\((?<columns>[^()']+)\)\s*(OVERRIDING \w+ VALUE\s*)?(VALUES?|(?<select>SELECT))\b", AnyCase)]
    private static partial Regex InsertedColumns();

    /// <summary>A comparison, an assignment or a named argument in SQL, or a member of a document, perhaps with an operator.</summary>
    [GeneratedRegex(
        @"\b(?<name>\w+)[""`']?(\s*(=>?|:=|<>|!=)|\s+(I?LIKE|IN))\s*(\w*\()?[NE]?" + SqlString
        + @"|""(?<name>[\w.-]+)""\s*:\s*(\{\s*""\$\w+""\s*:\s*)?\[?" + JsonString,
        AnyCase)]
    private static partial Regex NamedValue();

    /// <summary>It looks random, but a reader needs it to follow a document through the steps.</summary>
    [GeneratedRegex(@"ObjectId\(""\w+""\)")]
    private static partial Regex DocumentId();

    [GeneratedRegex(@"\A[0-9]{1,7}\z")]
    private static partial Regex Lifetime();
}
