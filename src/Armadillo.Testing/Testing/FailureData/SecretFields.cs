using System.Text.RegularExpressions;
using Armadillo.Testing.Records;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.FailureData;

/// <summary>Decides by names which values of a row are not shown. In doubt it hides, because nobody has declared them.</summary>
internal sealed partial class SecretFields(RecordTable table, IReadOnlyList<Field> row)
{
    /// <summary>A longer text is no name of a setting or a key.</summary>
    private const int MaxNameLength = 200;

    private static readonly HashSet<string> _countingWords =
    [
        "attempts", "balance", "budget", "cost", "count", "counter", "failures", "length", "limit", "quota", "resets", "retries", "total",
        "tries", "usage", "version",
    ];

    /// <summary>Units and measures, as in <c>pass_mark</c> or <c>token_lifetime_days</c>.</summary>
    private static readonly HashSet<string> _measuringWords =
    [
        "age", "amount", "days", "duration", "fee", "grade", "hours", "level", "lifetime", "mark", "marks", "minutes", "percent",
        "percentage", "points", "price", "quantity", "rate", "ratio", "score", "seconds", "size", "status", "strength", "threshold",
        "timeout", "ttl", "type", "year",
    ];

    /// <summary>With one of these words, "tokens" are credentials and not a quantity.</summary>
    private static readonly HashSet<string> _kindsOfToken =
    [
        "access", "activation", "auth", "backup", "confirmation", "device", "fa", "factor", "invite", "login", "mfa", "otp", "password",
        "pin", "recovery", "refresh", "reset", "secret", "security", "session", "sms", "totp", "verification",
    ];

    /// <summary>For a row that has the form of a setting or a cache entry: its names that are those of secrets.</summary>
    private readonly List<string> _secretNames = row.Any(field => IsValue(field.Name))
        ? [.. row.Where(field => !IsValue(field.Name)).Select(field => field.Value ?? "").Where(NamesSecret)]
        : [];

    /// <summary>A flag, a time or a count only describes a secret, as in <c>password_changed_at</c> or <c>total_tokens</c>.</summary>
    public bool IsSecret(string field, string value)
    {
        if (FlagOrTime().IsMatch(value) || IsCount(field, value))
        {
            return false;
        }

        if (NamesSecret(field))
        {
            return true;
        }

        return IsValue(field) && (NamesSecret(table.Name) || !_secretNames.TrueForAll(name => IsCount(name, value)));
    }

    /// <summary>A PIN is a number too, so the last part of the name must count or measure. An element of an array never does.</summary>
    private static bool IsCount(string name, string value)
    {
        if (name.EndsWith(']') || !Number().IsMatch(value) || SecretNames.IsSecret(name))
        {
            return false;
        }

        var words = Word().Matches(name.Split('.', ':', '/')[^1]).Select(word => word.Value.ToLowerInvariant()).ToList();
        var countsTokens = words.Contains("tokens") && !words.Exists(_kindsOfToken.Contains);
        return countsTokens || (words is [.., var last] && (_countingWords.Contains(last) || _measuringWords.Contains(last)));
    }

    private static bool IsValue(string field) => Word().Matches(field.Split('.', '[')[0]) is [.., var last]
        && last.Value.Equals("value", StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns whether any of its words ends the name of a secret, as in <c>password_digest</c> or <c>tokens[0]</c>.</summary>
    private static bool NamesSecret(string name) => name.Length <= MaxNameLength && Word().Matches(name)
        .Select(word => name[..(word.Index + word.Length)])
        .Any(beginning => SecretNames.IsSecret(beginning) || SecretNames.IsSecret(beginning.TrimEnd('s')));

    [GeneratedRegex("[A-Z]?[a-z]+|[A-Z]+(?![a-z])")]
    private static partial Regex Word();

    [GeneratedRegex(@"\A(true|false|[0-9]{4}-[0-9]{2}-[0-9]{2}([T ][0-9:.+Z-]+)?|)\z", RegexOptions.ExplicitCapture)]
    private static partial Regex FlagOrTime();

    [GeneratedRegex(@"\A-?(0|[1-9][0-9]{0,11})(\.[0-9]+)?\z", RegexOptions.ExplicitCapture)]
    private static partial Regex Number();
}
