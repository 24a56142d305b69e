using System.Text.RegularExpressions;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Finds the values of a request that must stay out of reports, although rows, statements and responses may repeat them.</summary>
internal static partial class RequestSecrets
{
    /// <summary>A value in a query of this length may be a token, whatever its name.</summary>
    private const int MinQueryLength = 8;

    /// <summary>So may one in a path, such as the id in a link that resets a password.</summary>
    private const int MinPathLength = 16;

    public static IEnumerable<string> Find(CapturedRequest request)
    {
        foreach (var (name, value) in request.Values.SelectMany(Expand))
        {
            var isOpaque = name.StartsWith('?') ? value.Length >= MinQueryLength : value.Length >= MinPathLength && IsInPath(value);
            if (isOpaque || SecretName().IsMatch(name))
            {
                yield return value;
            }
        }

        bool IsInPath(string value) => request.Path.Split('/').Contains(value);
    }

    private static IEnumerable<(string Name, string Value)> Expand((string Name, string Value) entry)
    {
        if (entry.Name.Length == 0)
        {
            var parts = MultipartField().Matches(entry.Value).Select(part => (part.Groups["name"].Value, part.Groups["value"].Value));
            return FieldParser.Parse("body", entry.Value).Select(field => (field.Name, field.Value ?? "")).Concat(parts);
        }

        if (entry.Name.Equals("Cookie", StringComparison.OrdinalIgnoreCase))
        {
            return entry.Value.Split(';').Select(cookie => (entry.Name, cookie.Split('=', 2)[^1].Trim()));
        }

        // The credentials follow the name of their scheme.
        return entry.Name.EndsWith("Authorization", StringComparison.OrdinalIgnoreCase)
            ? [(entry.Name, entry.Value.Split(' ')[^1])]
            : [entry];
    }

    [GeneratedRegex(
        "pass|pwd|secret|token|authorization|cookie|credential|signature|session"
        + "|(api|access|private|shared)[_-]?key|(reset|recovery|auth|factor)[_-]?code"
        + @"|(\b|_)(pin|otp|cvc|cvv)\b|card[_-]?number",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex SecretName();

    [GeneratedRegex(
        @"form-data; name=""?(?<name>[^"";\r\n]+)""?\r\n([^\r\n]+\r\n)*\r\n(?<value>[^\r\n]{1,500})\r\n", RegexOptions.ExplicitCapture)]
    private static partial Regex MultipartField();
}
