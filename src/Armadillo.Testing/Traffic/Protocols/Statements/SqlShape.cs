using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Protocols;

/// <summary>Writes an SQL statement without what changes from call to call: values, comments, and the lengths of lists.</summary>
internal static partial class SqlShape
{
    /// <param name="sql">One statement.</param>
    /// <param name="dialect">The dialect of the server.</param>
    /// <param name="database">The current database, which is left out before a table, because a test's own has a generated name.</param>
    /// <returns>The whole text, and one without long lists of columns.</returns>
    public static (string Text, string Outline) Write(string sql, SqlDialect dialect, string? database)
    {
        var positions = new List<Range>();
        var tokens = SqlTokens.Split(sql, dialect, keepsStrings: false, positions).SelectMany(some => some).ToList();
        var parameters = new SqlParameters([], dialect.HasUnnumberedParameters);
        var terms = new SqlTerms(sql, dialect, parameters).Read(tokens, positions);
        var text = new StringBuilder();
        var written = new List<SqlTerm>();
        for (var index = 0; index < terms.Count; index++)
        {
            if (index > 0 && terms[index - 1].End < terms[index].Start)
            {
                text.Append(' ');
            }

            if (dialect.SchemasAreDatabases && index + 2 < terms.Count && terms[index].Name == database && terms[index + 1].Word == ".")
            {
                index += 2;
            }

            var start = text.Length;
            text.Append(Show(sql, terms, index));
            written.Add(new SqlTerm(terms[index].Word, start, text.Length));
            RemoveRepeatedItems(terms, index);
        }

        var whole = text.ToString();
        return (whole, SqlOutline.Write(whole, written));
    }

    private static string Show(string sql, List<SqlTerm> terms, int index)
    {
        var term = terms[index];
        var source = sql[term.Start..term.End];
        if (term.Value is null)
        {
            return GeneratedName().Replace(source, "*");
        }

        var isKeyword = index > 0 && terms[index - 1].IsAny("IS", "NOT") && source.All(char.IsAsciiLetter);
        return isKeyword ? source : SqlTokens.Value;
    }

    /// <summary>If a list of values or rows begins after a term, removes the items that repeat its first one.</summary>
    private static void RemoveRepeatedItems(List<SqlTerm> terms, int index)
    {
        var beginsList = terms[index].Is("VALUES") || (index > 0 && terms[index].Nesting > 0 && terms[index - 1].IsAny("IN", "ARRAY"));
        if (!beginsList || terms.ElementAtOrDefault(index + 1) is not { Word: "(" or SqlTokens.Value })
        {
            return;
        }

        var item = SqlClauses.ReadUntil(terms, index + 1, ",").ConvertAll(term => term.Word);
        var firstEnd = index + 1 + item.Count;
        var end = firstEnd;
        while (terms.Skip(end).Take(1 + item.Count).Select(term => term.Word).SequenceEqual(item.Prepend(",")))
        {
            end += 1 + item.Count;
        }

        // The last item stays. Positions decide about spaces, so it gets the distance that the first one had.
        var distance = terms[index + 1].Start - terms[index].End;
        terms.RemoveRange(index + 1, end - firstEnd);
        terms[index] = terms[index] with { End = terms[index + 1].Start - distance };
    }

    /// <summary>A GUID, as in the name of a temporary table or a savepoint.</summary>
    [GeneratedRegex("[0-9a-fA-F]{8}(?:[-_]?[0-9a-fA-F]{4}){3}[-_]?[0-9a-fA-F]{12}")]
    private static partial Regex GeneratedName();
}
