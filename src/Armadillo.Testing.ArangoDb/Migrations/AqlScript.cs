using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.ArangoDb.Migrations;

/// <summary>Runs a text with several queries. AQL has no semicolon, so one outside strings and comments can only separate them.</summary>
internal static partial class AqlScript
{
    private const int CollectionNotFound = 1203;

    /// <param name="text">The queries.</param>
    /// <param name="name">What messages call the text.</param>
    /// <param name="target">The database.</param>
    /// <param name="cancellationToken">Cancels the queries.</param>
    /// <exception cref="MigrationException">A query has failed.</exception>
    public static async Task RunAsync(string text, string name, MigrationTarget target, CancellationToken cancellationToken)
    {
        foreach (var query in Split(text, name))
        {
            try
            {
                await target.Database.QueryAsync(query.Text, parameters: null, cancellationToken).ConfigureAwait(false);
            }
            catch (ArangoRequestException e) when (e.Response is { } response)
            {
                var position = Position().Match(response.ToString());
                var offset = position.Success ? int.Parse(position.Groups[1].ValueSpan, CultureInfo.InvariantCulture) - 1 : 0;
                var advice = response.ErrorNumber == CollectionNotFound
                    ? "AQL cannot create a collection. An empty file NAME.json does, or CreateCollectionAsync in an earlier migration."
                    : "";
                throw target.CreateException(MigrationException.Locate(name, query.Line + offset), response, advice);
            }
        }
    }

    /// <summary>Returns the queries without their comments, each with the line in which it begins.</summary>
    /// <exception cref="MigrationException">A string or a comment has no end.</exception>
    public static List<AqlQuery> Split(string text, string name)
    {
        // A string that spans lines must not depend on how the file was checked out.
        text = text.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n');
        var queries = new List<AqlQuery>();
        var query = new StringBuilder();
        var (line, firstLine) = (1, 1);
        for (var start = 0; start < text.Length;)
        {
            var end = FindTokenEnd(text, start)
                ?? throw new MigrationException($"{MigrationException.Locate(name, line)}: this string or comment has no end.");
            var token = text.AsSpan(start..end);
            var lineBreaks = token.Count('\n');
            var isBlank = token is ['/', '/' or '*', ..] || token.IsWhiteSpace();
            if (token is ";")
            {
                EndQuery();
            }
            else if (!isBlank)
            {
                firstLine = query.Length == 0 ? line : firstLine;
                query.Append(token);
            }
            else if (query.Length > 0)
            {
                query.Append(lineBreaks > 0 ? new string('\n', lineBreaks) : " ");
            }

            line += lineBreaks;
            start = end;
        }

        EndQuery();
        return queries;

        void EndQuery()
        {
            if (query.Length > 0)
            {
                queries.Add(new AqlQuery(query.ToString().TrimEnd(), firstLine));
                query.Clear();
            }
        }
    }

    /// <summary>A token is a comment, a string, a quoted name, or any other single character.</summary>
    /// <returns>Null when the text ends within the token.</returns>
    private static int? FindTokenEnd(string text, int start)
    {
        switch (text.AsSpan(start))
        {
            case ['/', '/', ..]:
                return text.IndexOf('\n', start) is >= 0 and var lineEnd ? lineEnd : text.Length;
            case ['/', '*', ..]:
                return text.IndexOf("*/", start + 2, StringComparison.Ordinal) is >= 0 and var commentEnd ? commentEnd + 2 : null;
            case ['"' or '\'' or '`' or '´', ..]:
                for (var index = start + 1; index < text.Length; index++)
                {
                    if (text[index] == '\\')
                    {
                        index++;
                    }
                    else if (text[index] == text[start])
                    {
                        return index + 1;
                    }
                }

                return null;
            default:
                return start + 1;
        }
    }

    /// <summary>As in <c>syntax error, unexpected identifier near 'x' at position 2:5</c>.</summary>
    [GeneratedRegex("at position ([0-9]{1,9}):[0-9]+", RegexOptions.RightToLeft | RegexOptions.CultureInvariant)]
    private static partial Regex Position();
}

/// <summary>One query of a script, and the line in which it begins.</summary>
internal sealed record AqlQuery(string Text, int Line);
