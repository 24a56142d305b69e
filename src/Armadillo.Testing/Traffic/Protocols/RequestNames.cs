using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Protocols;

/// <summary>Makes the names of requests the same in every run.</summary>
public static class RequestNames
{
    internal const int MaxLength = GeneralText.MaxLength;

    /// <summary>Returns a key, a path or the name of a queue with <c>*</c> in place of each number and generated identifier.</summary>
    /// <param name="text">For example <c>/orders/17/lines</c>, which becomes <c>/orders/*/lines</c>.</param>
    public static string Generalize(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return GeneralText.Of(text);
    }

    /// <summary>Limits the length of a text for reports. It marks the cut, so that the beginning of a secret is still masked.</summary>
    /// <param name="text">The text.</param>
    /// <param name="maxLength">The number of characters that are kept.</param>
    public static string Cut(string text, int maxLength)
    {
        ArgumentNullException.ThrowIfNull(text);
        return text.Length > maxLength ? text[..maxLength] + SecretMask.CutMark : text;
    }
}
