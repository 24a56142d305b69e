using System.Text;

namespace Armadillo.Testing.Protocols;

/// <summary>Abridges an SQL statement for a report. Its table and its filter identify it, and a long list of columns hides them.</summary>
internal static class SqlOutline
{
    private const int MinOmittedLength = 60;
    private const int MaxLength = 1000;

    /// <param name="sql">The text that contains the statement.</param>
    /// <param name="terms">The terms of the statement.</param>
    public static string Write(string sql, List<SqlTerm> terms)
    {
        var text = new StringBuilder();
        int? listStart = null;
        foreach (var (index, term) in terms.Index())
        {
            if (term.IsAny("FROM", "WHERE") && listStart is { } start && text.Length - start > MinOmittedLength)
            {
                text.Length = start;
                text.Append(" …");
            }

            if (text.Length <= MaxLength + listStart.GetValueOrDefault())
            {
                text.Append(index > 0 && terms[index - 1].End < term.Start ? " " : "").Append(Show(sql, term));
            }

            if (term.Is("SELECT") || (term.Is("SET") && listStart is null))
            {
                listStart = text.Length;
            }
            else if (term.IsAny("FROM", "WHERE"))
            {
                listStart = null;
            }

            if (listStart is null or > MaxLength && text.Length > MaxLength)
            {
                break;
            }
        }

        return RequestNames.Cut(text.ToString(), MaxLength);
    }

    private static string Show(string sql, SqlTerm term)
    {
        var source = sql[term.Start..term.End];
        var shown = (term.IsParameter && source != "?" ? SqlParameters.Show(term.Value!) : null) ?? source;
        return SqlConversation.JoinLines(shown);
    }
}
