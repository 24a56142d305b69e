using System.Collections.Immutable;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Armadillo.Testing.Secrets;

/// <summary>
/// Hides the secrets of one topology in what people get to see: the values that it knows, wherever they are, and what
/// <see cref="SecretText"/> recognizes by its format. Safe for use from several threads.
/// </summary>
/// <param name="directory">Directory of the topology, with its secret files.</param>
internal sealed class SecretMask(string directory)
{
    /// <summary>A shorter value is hidden only where its format shows what it is, because it also occurs in ordinary text.</summary>
    private const int MinLength = 4;

    /// <summary>A shorter value, such as <c>test</c>, is not hidden within a longer word.</summary>
    private const int MinLengthWithinWords = 8;

    private readonly Lock _lock = new();
    private readonly HashSet<string> _knownValues = new(StringComparer.Ordinal);

    /// <summary>Every spelling of every secret, the longest first, because one may contain another.</summary>
    private ImmutableList<string> _spellings = [];

    /// <summary>Learns the secrets that an instance is given or offers.</summary>
    /// <param name="arguments">Its arguments.</param>
    /// <param name="namedValues">Its environment variables, and what it offers to others.</param>
    /// <param name="publicNames">Names that every message needs. A password such as <c>postgres</c> must not hide them.</param>
    public void AddInstance(
        IReadOnlyList<string> arguments, IEnumerable<KeyValuePair<string, string>> namedValues, IEnumerable<string> publicNames) =>
        Add(SecretSources.FindInArguments(arguments).Concat(SecretSources.FindInNamedValues(namedValues)).Except(publicNames));

    /// <summary>Learns the content of the files that only one user may read. Call it again when there may be new ones.</summary>
    public void AddFiles() => Add(SecretSources.FindInFiles(directory));

    /// <summary>Returns a text without secrets.</summary>
    public string Apply(string text) => SecretText.Redact(HideKnownValues(text));

    /// <summary>
    /// Returns a text without secrets, including those in files that were written after the start. It reads directories, so use it for
    /// failures and the output of a test, not for every line of a server or every check of a condition.
    /// </summary>
    public string ApplyWithNewFiles(string text)
    {
        AddFiles();
        return Apply(text);
    }

    /// <summary>Returns a text without the known secrets. Unlike <see cref="Apply"/>, it keeps the syntax of JSON intact.</summary>
    public string HideKnownValues(string text)
    {
        foreach (var spelling in _spellings)
        {
            if (text.Contains(spelling, StringComparison.Ordinal))
            {
                // The path of the artifacts must stay usable, even if a password happens to be a word of it.
                text = string.Join(directory, text.Split(directory).Select(piece => Hide(piece, spelling)));
            }
        }

        return text;
    }

    private static string Hide(string text, string secret)
    {
        var result = new StringBuilder();
        var position = 0;
        while (text.IndexOf(secret, position, StringComparison.Ordinal) is >= 0 and var start)
        {
            var end = start + secret.Length;
            var isWithinWord = (start > 0 && char.IsLetterOrDigit(text[start - 1]))
                || (end < text.Length && char.IsLetterOrDigit(text[end]));
            result.Append(text, position, start - position);
            result.Append(isWithinWord && secret.Length < MinLengthWithinWords ? secret : SecretText.Mask);
            position = end;
        }

        return result.Append(text, position, text.Length - position).ToString();
    }

    /// <summary>Returns a value as it is written in URLs, shell commands, SQL, connection strings and JSON.</summary>
    private static string[] Spell(string secret) => secret.All(char.IsAsciiLetterOrDigit) ? [secret] :
    [
        secret,
        Uri.EscapeDataString(secret),
        Uri.EscapeDataString(secret).Replace("%20", "+", StringComparison.Ordinal),
        secret.Replace("'", @"'\''", StringComparison.Ordinal),
        secret.Replace("'", "''", StringComparison.Ordinal),
        secret.Replace("\"", "\"\"", StringComparison.Ordinal),
        JsonEncodedText.Encode(Encoding.UTF8.GetBytes(secret)).Value,
        JsonEncodedText.Encode(Encoding.UTF8.GetBytes(secret), JavaScriptEncoder.UnsafeRelaxedJsonEscaping).Value,
    ];

    private void Add(IEnumerable<string> secrets)
    {
        var candidates = secrets.Where(secret => secret.Trim().Length >= MinLength).ToList();
        lock (_lock)
        {
            if (candidates.Where(_knownValues.Add).SelectMany(Spell).ToList() is [_, ..] spellings)
            {
                _spellings = [.. _spellings.Union(spellings, StringComparer.Ordinal).OrderByDescending(spelling => spelling.Length)];
            }
        }
    }
}
