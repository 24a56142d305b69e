using System.Text.RegularExpressions;

namespace Armadillo.Testing.Secrets;

/// <summary>Finds secrets by their format: tokens, and passwords in addresses, connection strings and SQL.</summary>
internal static partial class SecretText
{
    public const string Mask = "***";

    public static string Redact(string text)
    {
        text = Token().Replace(text, static match => match.Groups["rest"].Success ? Mask : match.Value);
        text = PasswordInAddress().Replace(text, $"$1{Mask}$2");
        text = SqlPassword().Replace(text, $"$1{Mask}$2");
        return AssignedPassword().Replace(text, $"$1{Mask}");
    }

    /// <summary>Returns the passwords of the URLs and connection strings in a text, as they are written and as they are meant.</summary>
    public static IEnumerable<string> FindPasswords(string text)
    {
        foreach (var match in PasswordInAddress().Matches(text).AsEnumerable())
        {
            var written = match.Value[match.Groups[1].Length..^1];
            yield return written;
            yield return Uri.UnescapeDataString(written);
        }

        foreach (var match in AssignedPassword().Matches(text).AsEnumerable())
        {
            var written = match.Value[match.Groups[1].Length..];
            if (written[0] is '\'' or '"')
            {
                yield return written[1..^1].Replace(new string(written[0], 2), written[..1], StringComparison.Ordinal);
            }
            else if (written[0] != '$')
            {
                // With a dollar sign, it is a variable of a script.
                yield return written;
                yield return Uri.UnescapeDataString(written);
            }
        }
    }

    /// <summary>
    /// A word without the rest of a token matches too, so that the search goes on behind it, and not at each <c>eyJ</c> within it.
    /// </summary>
    [GeneratedRegex(@"eyJ[A-Za-z0-9_-]{8,}(?<rest>(?:\.[A-Za-z0-9_-]{8,}){2}|(?:\.[A-Za-z0-9_-]*){1,4}(?=…))?")]
    private static partial Regex Token();

    [GeneratedRegex(@"(://[^/\s:@""]{0,100}:)[^/\s@""]{1,200}(@)")]
    private static partial Regex PasswordInAddress();

    [GeneratedRegex(
        @"(\b(?:password|identified\s{1,9}(?:with\s{1,9}\w{1,64}\s{1,9})?by)\s{1,9}')(?:[^']|'')*('|…)", RegexOptions.IgnoreCase)]
    private static partial Regex SqlPassword();

    [GeneratedRegex(
        @"(\b(?:password|pwd)\s?=\s?)(?:'(?:[^']|''){1,200}'|""(?:[^""]|""""){1,200}""|[^\s;,""'&]{1,200})", RegexOptions.IgnoreCase)]
    private static partial Regex AssignedPassword();
}
