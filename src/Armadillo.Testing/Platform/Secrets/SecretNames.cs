using System.Text.RegularExpressions;

namespace Armadillo.Testing.Secrets;

/// <summary>Decides which names of variables, options, fields and headers belong to secrets.</summary>
internal static partial class SecretNames
{
    /// <summary>Matches the last words of a secret's name. Use it with <see cref="Options"/>.</summary>
    public const string Ending = "(pass(word|phrase|wd)|requirepass|pwd|secret|token|credentials?|authorization|signature|cookie|jwt|bearer"
        + "|(api|access|account|auth|private|secret|signing|shared|subscription|functions|licen[cs]e|encryption|master)[_.-]?key"
        + "|(reset|recovery|auth|factor|verification)[_-]?code|card[_-]?number"
        + "|(?<![a-z])(pass|pin|otp|cvc|cvv)|(?-i:(?<=[a-z])(Pin|Otp|Cvc|Cvv)))([_-]?hash)?";

    public const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    /// <summary>Returns whether a name ends like that of a secret. <c>API_TOKEN</c> does, and <c>TOKEN_LIFETIME</c> does not.</summary>
    public static bool IsSecret(string name) => SecretName().IsMatch(name);

    /// <summary>
    /// Returns whether a name has anything to do with secrets. This wider rule is for the requests of a suite, whose logins nobody has
    /// declared.
    /// </summary>
    /// <param name="name">The name. That of a query parameter begins with a question mark.</param>
    public static bool MayBeSecret(string name) => IsSecret(name) || RelatedName().IsMatch(name);

    [GeneratedRegex(Ending + @"(\[[0-9]+\])?$", Options)]
    private static partial Regex SecretName();

    [GeneratedRegex(
        "pass|pwd|secret|token|authorization|cookie|credential|signature|session|jwt|bearer|assertion"
        + "|(api|access|private|shared|subscription|functions|licen[cs]e)[_-]?key|(reset|recovery|auth|factor|verification)[_-]?code"
        + @"|(\b|_)(pin|otp|cvc|cvv|auth)\b|(?-i:[a-z](Pin|Otp|Cvc|Cvv))\b|card[_-]?number|^\?(code|key)$",
        Options)]
    private static partial Regex RelatedName();
}
