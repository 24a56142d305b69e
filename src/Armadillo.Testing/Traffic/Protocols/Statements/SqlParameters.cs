using System.Globalization;
using System.Text;

namespace Armadillo.Testing.Protocols;

/// <summary>Finds the values of the placeholders of one SQL text. Ask for the placeholders in their order.</summary>
/// <param name="values">The values that the client has sent separately.</param>
/// <param name="areUnnumbered">Whether a placeholder is <c>?</c>, and not <c>$1</c>.</param>
internal sealed class SqlParameters(IReadOnlyList<StatementValue> values, bool areUnnumbered)
{
    private const int MaxShownLength = 200;

    private int _next;

    /// <summary>Returns a value as a report shows it; null for an unknown one.</summary>
    public static string? Show(StatementValue value)
    {
        if (value is { IsString: true, Text: { } text })
        {
            return $"'{RequestNames.Cut(text, MaxShownLength)}'";
        }

        return value.Text;
    }

    /// <returns>Null for a token that is no placeholder.</returns>
    public StatementValue? Find(ReadOnlySpan<char> token)
    {
        if (areUnnumbered && token is "?")
        {
            return values.ElementAtOrDefault(_next++) ?? StatementValue.Unknown;
        }

        if (token is ['$', .. var digits] && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
        {
            return values.ElementAtOrDefault(number - 1) ?? StatementValue.Unknown;
        }

        return null;
    }

    /// <summary>Returns a text with the known values in place of their placeholders, for reports.</summary>
    /// <param name="sql">The text.</param>
    /// <param name="tokens">The positions of its tokens.</param>
    public string Insert(string sql, List<Range> tokens)
    {
        var text = new StringBuilder();
        var position = 0;

        // A placeholder may be repeated thousands of times, and reports show only the beginning.
        foreach (var token in tokens.TakeWhile(_ => text.Length < ByteScanner.Capacity))
        {
            if (Find(sql.AsSpan(token)) is { } value && Show(value) is { } shown)
            {
                text.Append(sql.AsSpan(position..token.Start)).Append(shown);
                position = token.End.Value;
            }
        }

        return text.Append(sql.AsSpan(position)).ToString();
    }
}
