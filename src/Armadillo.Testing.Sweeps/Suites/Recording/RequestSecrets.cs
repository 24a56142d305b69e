using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Records;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Finds the values of a request that must stay out of reports, although rows, statements and responses may repeat them.</summary>
internal static partial class RequestSecrets
{
    /// <summary>A value in a query of this length may be a token, whatever its name.</summary>
    private const int MinQueryLength = 8;

    /// <summary>So may one in a path, such as the id in a link that resets a password.</summary>
    private const int MinPathLength = 16;

    private const int MaxWholeBodyLength = 4096;

    /// <summary>The name of a body that is a single value. Only its path tells what it is.</summary>
    private const string WholeBody = "(body)";

    /// <summary>Replaces the segments of a path that may be tokens.</summary>
    public static string HideInPath(string path) =>
        string.Join('/', path.Split('/').Select(segment => segment.Length >= MinPathLength ? "*" : segment));

    public static IEnumerable<string> Find(CapturedRequest request)
    {
        foreach (var (name, value) in request.Values.SelectMany(Expand))
        {
            // A word, as in ?include=payments, would hide the table of that name, and so change the entries of findings.
            var isWord = value.Length < MinPathLength && value.All(char.IsAsciiLetterLower);
            var isOpaque =
                name.StartsWith('?') ? value.Length >= MinQueryLength && !isWord : value.Length >= MinPathLength && IsInPath(value);
            if (isOpaque || SecretNames.MayBeSecret(name == WholeBody ? request.Path : name))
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
            var parts = MultipartField().Matches(entry.Value).Concat(XmlField().Matches(entry.Value))
                .Select(part => (part.Groups["name"].Value, part.Groups["value"].Value));
            var fields = FieldParser.Parse(WholeBody, entry.Value.TrimStart('\uFEFF'));
            var arguments = fields.SelectMany(field => GraphQLArgument().Matches(field.Value ?? ""))
                .Select(argument => (argument.Groups["name"].Value, argument.Groups["value"].Value));
            return fields.Select(field => (field.Name, Value: field.Value ?? ""))
                .Where(field => field.Name != WholeBody || field.Value.Length <= MaxWholeBodyLength).Concat(parts).Concat(arguments);
        }

        if (entry.Name.Equals("Cookie", StringComparison.OrdinalIgnoreCase))
        {
            return entry.Value.Split(';').Select(cookie => cookie.Split('=', 2)[^1].Trim(' ', '"'))
                .SelectMany(value => new[] { (entry.Name, value), (entry.Name, Uri.UnescapeDataString(value)) });
        }

        return entry.Name.EndsWith("Authorization", StringComparison.OrdinalIgnoreCase)
            ? ListCredentials(entry.Value).Select(value => (entry.Name, value))
            : [entry];
    }

    /// <summary>The credentials follow the name of their scheme. An application decodes the password of the scheme Basic.</summary>
    private static IEnumerable<string> ListCredentials(string authorization)
    {
        var credentials = authorization.Split(' ')[^1];
        yield return credentials;
        var bytes = new byte[credentials.Length];
        if (authorization.StartsWith("Basic ", StringComparison.OrdinalIgnoreCase)
            && Convert.TryFromBase64String(credentials, bytes, out var length))
        {
            yield return Encoding.UTF8.GetString(bytes, 0, length).Split(':', 2)[^1];
        }
    }

    [GeneratedRegex(
        @"form-data; name=""?(?<name>[^"";\r\n]+)""?\r\n([^\r\n]+\r\n)*\r\n(?<value>[^\r\n]{1,500})\r\n", RegexOptions.ExplicitCapture)]
    private static partial Regex MultipartField();

    [GeneratedRegex(@"<(?<name>[\w:.-]{1,100})( [^<>]{0,500})?>(?<value>[^<>]{1,500})</", RegexOptions.ExplicitCapture)]
    private static partial Regex XmlField();

    [GeneratedRegex(@"\b(?<name>\w{1,100})\s{0,10}:\s{0,10}""(?<value>[^""\r\n]{1,500})""", RegexOptions.ExplicitCapture)]
    private static partial Regex GraphQLArgument();
}
