using System.Globalization;

namespace Armadillo.Testing.Protocols;

/// <summary>Fills in a response for a reader that provides only the text for reports.</summary>
internal static class PrintedResponses
{
    private const string ErrorPrefix = "error";

    public static string? ReadErrorCode(ReadOnlySpan<char> text) =>
        text.StartsWith(ErrorPrefix, StringComparison.Ordinal) ? text[ErrorPrefix.Length..].Trim().ToString() : null;

    public static long? ReadRowCount(ReadOnlySpan<char> text) => text.IndexOf(' ') is > 0 and var end ? ReadNumber(text[..end]) : null;

    public static long? ReadNumber(ReadOnlySpan<char> text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
