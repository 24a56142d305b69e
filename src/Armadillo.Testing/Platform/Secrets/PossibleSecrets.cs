using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Secrets;

/// <summary>Shows values that may be secrets, which no mask knows, as short hashes. Equal values still look equal.</summary>
internal static partial class PossibleSecrets
{
    /// <summary>A shorter value is rather a count or a state.</summary>
    public const int MinLength = 8;

    /// <summary>The name of the field that holds the query of a URL, without its question mark.</summary>
    public const string QueryField = "query";

    /// <param name="field">The name of the field.</param>
    /// <param name="text">Its value.</param>
    public static string Hide(string field, string text) => IsWhollySecret(field, text) ? Hash(text) : ReplaceParts(field, text, Hash);

    /// <summary>Returns what <see cref="Hide"/> hides, except for what would also hide a column's name or a function elsewhere.</summary>
    public static List<string> Find(string field, string text)
    {
        List<string> secrets = IsWhollySecret(field, text) ? [text] : [];
        ReplaceParts(field, text, part =>
        {
            secrets.Add(part.Value);
            return Hash(part);
        });
        return secrets.FindAll(secret => secret.Length >= MinLength && !NameOrCall().IsMatch(secret));
    }

    private static bool IsWhollySecret(string field, string text) => text.Length >= MinLength && SecretNames.IsSecret(field);

    private static string ReplaceParts(string field, string text, MatchEvaluator replace)
    {
        text = field == QueryField
            ? BareQueryValue().Replace(text, replace)
            : Query().Replace(text, query => QueryValue().Replace(query.Value, replace));
        return RandomWord().Replace(NamedSecret().Replace(text, replace), replace);
    }

    private static string Hash(Match value) => Hash(value.Value);

    private static string Hash(string value) =>
        GeneratedValue().IsMatch(value) ? value : $"#{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(value)))[..4]}";

    [GeneratedRegex(@"\A(" + SecretNames.Ending + @"|[a-z]+\(([0-9]*\))?)\z", SecretNames.Options)]
    private static partial Regex NameOrCall();

    /// <summary>A value of a form, a connection string, XML or JSON, or that of an authorization header.</summary>
    [GeneratedRegex(
        "(?<=" + SecretNames.Ending + @"""\s?:\s?"")[^""]{8,}"
            + "|(?<=" + SecretNames.Ending + @"[""']?\s?[=:>]\s?[""']?|\bBearer |Authorization:\s?Basic )[^&\s""'<>;,]{8,}",
        SecretNames.Options)]
    private static partial Regex NamedSecret();

    /// <summary>A long word in which letters and digits alternate, as they do in no name.</summary>
    [GeneratedRegex("(?<![A-Za-z0-9])(?=[A-Z0-9]*[a-z])(?=[A-Za-z]*[0-9]+[A-Za-z]+[0-9])[A-Za-z0-9]{16,}")]
    private static partial Regex RandomWord();

    [GeneratedRegex(@"\?[^\s""'<>]+")]
    private static partial Regex Query();

    [GeneratedRegex(@"(?<=[?&][\w.%\[\]-]+=)[^&#]+")]
    private static partial Regex QueryValue();

    /// <summary>A parameter without a name is a value too.</summary>
    [GeneratedRegex(@"(?<=(\A|&)[^&=]*=)[^&]+|(?<=\A|&)[^&=]+(?=&|\z)", RegexOptions.ExplicitCapture)]
    private static partial Regex BareQueryValue();

    [GeneratedRegex(@"\A\*[0-9]*\z")]
    private static partial Regex GeneratedValue();
}
