using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Protocols.Injection;

/// <summary>Looks for a text in a statement, its values, and the address and body of its request.</summary>
/// <param name="wanted">The text, on one line with single spaces.</param>
internal sealed partial class StatementTextSearch(string wanted)
{
    public bool IsIn(ProtocolRequest request, RequestStatement statement)
    {
        if (IsIn(statement.Source) || statement.Values.Any(value => IsIn(value.Text)))
        {
            return true;
        }

        // The texts of a request with several statements would select all of them.
        return statement is { IsSql: false, Operation: not StatementOperation.Session } && request.Statements.Count <= 1
            && (IsIn(request.Text) || IsIn(request.Destination) || (request.Content is { } content && IsInEncoded(content)));
    }

    [GeneratedRegex(@"\\(?:u[0-9a-fA-F]{4}|.)")]
    private static partial Regex JsonEscape();

    private static string Unescape(Match escape) => escape.ValueSpan[1..] switch
    {
        ['u', _, _, _, _] code => $"{(char)int.Parse(code[1..], NumberStyles.HexNumber, CultureInfo.InvariantCulture)}",
        "n" or "r" or "t" => " ",
        var character => character.ToString(),
    };

    /// <summary>Forms and JSON escape characters such as <c>@</c> and <c>+</c>.</summary>
    private bool IsInEncoded(string content) =>
        IsIn(content) || IsIn(WebUtility.UrlDecode(content)) || IsIn(JsonEscape().Replace(content, Unescape));

    private bool IsIn(string? candidate) => candidate is not null
        && (wanted.Contains(' ', StringComparison.Ordinal) ? SqlConversation.JoinLines(candidate) : candidate)
        .Contains(wanted, StringComparison.OrdinalIgnoreCase);
}
