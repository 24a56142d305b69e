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
    /// <summary>
    /// Ends a text that was cut. Code that has to cut without a mask at hand appends it, so that the rest of a secret is recognized later.
    /// </summary>
    public const string CutMark = "…";

    /// <summary>A shorter value is hidden only where its format shows what it is, because it also occurs in ordinary text.</summary>
    private const int MinLength = 4;

    /// <summary>A shorter value, such as <c>test</c>, is not hidden within a longer word.</summary>
    private const int MinLengthWithinWords = 8;

    /// <summary>Nor is a shorter value that has only letters, such as <c>postgres</c>.</summary>
    private const int MinLettersWithinWords = 16;

    private static readonly string[] _cutMarks = [CutMark, "..."];

    private readonly Lock _lock = new();
    private readonly HashSet<string> _knownValues = new(StringComparer.Ordinal);

    /// <summary>Every spelling of every secret, the longest first, because one may contain another.</summary>
    private ImmutableList<string> _spellings = [];

    /// <summary>Returns whether a text may have the beginning of a secret that was cut.</summary>
    public static bool HasCutMark(string text) => Array.Exists(_cutMarks, mark => text.Contains(mark, StringComparison.Ordinal));

    /// <summary>Learns the secrets that an instance is given or offers.</summary>
    /// <param name="arguments">Its arguments.</param>
    /// <param name="namedValues">Its environment variables, and what it offers to others.</param>
    /// <param name="publicNames">Names that every message needs. A password such as <c>postgres</c> must not hide them.</param>
    public void AddInstance(
        IReadOnlyList<string> arguments, IEnumerable<KeyValuePair<string, string>> namedValues, IEnumerable<string> publicNames) =>
        Add(SecretSources.FindInArguments(arguments).Concat(SecretSources.FindInNamedValues(namedValues)).Except(publicNames));

    /// <summary>Learns the content of the files that only one user may read. Call it again when there may be new ones.</summary>
    public void AddFiles() => Add(SecretSources.FindInFiles(directory));

    /// <summary>Returns the secrets that it has learned.</summary>
    public List<string> ListKnownValues()
    {
        lock (_lock)
        {
            return [.. _knownValues];
        }
    }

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

    /// <summary>Hides the secrets of a text, and then cuts it to a length, which includes the <see cref="CutMark"/>.</summary>
    public string Shorten(string text, int maxLength)
    {
        text = Apply(text);
        if (text.Length <= maxLength)
        {
            return text;
        }

        return text[..KeepPairTogether(text, Math.Max(0, maxLength - CutMark.Length))] + CutMark;
    }

    /// <summary>Hides the secrets of a text, and then breaks it into lines, at spaces where possible. Later lines are indented.</summary>
    /// <param name="text">A text without line breaks.</param>
    /// <param name="width">Maximum length of a line; at least 8.</param>
    public IReadOnlyList<string> Wrap(string text, int width)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(width, 8);
        var lines = new List<string>();
        text = Apply(text);
        while (text.Length > width)
        {
            var end = text.LastIndexOf(' ', width);
            if (end <= width / 2)
            {
                end = KeepPairTogether(text, width);
            }

            lines.Add(text[..end]);
            text = "  " + text[end..].TrimStart();
        }

        lines.Add(text);
        return lines;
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

        foreach (var mark in _cutMarks)
        {
            if (text.Contains(mark, StringComparison.Ordinal))
            {
                var pieces = text.Split(mark);
                text = string.Join(mark, [.. pieces[..^1].Select(HideCutSecret), pieces[^1]]);
            }
        }

        return text;
    }

    /// <summary>Returns a function that hides the known secrets in texts that were rewritten, and perhaps cut at a length.</summary>
    /// <param name="rewrite">The rewriting.</param>
    /// <param name="cutLength">A text of at least this length may end within a secret.</param>
    public Func<string, string> ForRewritten(Func<string, string> rewrite, int cutLength)
    {
        var rewritten = new SecretMask(directory);
        var spellings = _spellings.Where(spelling => !IsShort(spelling)).SelectMany(spelling => new[] { spelling, rewrite(spelling) })
            .SelectMany(spelling => new[] { spelling, spelling.ToLowerInvariant() });
        rewritten._spellings = [.. spellings.Where(spelling => spelling.Count(char.IsLetterOrDigit) >= MinLengthWithinWords)
            .Distinct().OrderByDescending(spelling => spelling.Length)];
        return text =>
        {
            var hidden = rewritten.HideKnownValues(text);
            return text.Length >= cutLength ? rewritten.HideCutSecret(hidden) : hidden;
        };
    }

    private static int KeepPairTogether(string text, int end) => end > 0 && char.IsHighSurrogate(text[end - 1]) ? end - 1 : end;

    private static bool IsShort(string secret) =>
        secret.Length < MinLengthWithinWords || (secret.Length < MinLettersWithinWords && secret.All(char.IsLetter));

    /// <summary>Hides the beginning of a secret at the end of a text.</summary>
    private string HideCutSecret(string text)
    {
        var longest = 0;
        foreach (var spelling in _spellings)
        {
            for (var length = Math.Min(spelling.Length - 1, text.Length); length >= MinLength && length > longest; length--)
            {
                var isWithinWord = length < text.Length && char.IsLetterOrDigit(text[^(length + 1)]);
                if (text.AsSpan().EndsWith(spelling.AsSpan(0, length)) && !(isWithinWord && IsShort(spelling)))
                {
                    longest = length;
                }
            }
        }

        return longest == 0 ? text : text[..^longest] + SecretText.Mask;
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
            result.Append(isWithinWord && IsShort(secret) ? secret : SecretText.Mask);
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

    /// <summary>Returns a long secret as it appears in the name of a request, and in the group of a key, which is in lower case.</summary>
    private static IEnumerable<string> SpellInNames(string secret)
    {
        if (IsShort(secret))
        {
            return [];
        }

        var general = GeneralText.Of(secret);
        List<string> spellings = [general, general.ToLowerInvariant(), secret.ToLowerInvariant()];

        // A group ends at the first colon. What has other characters before it is rather the name of a host or of a JSON field.
        if (general.Split(':') is [var group, _, ..] && !IsShort(group) && group.IndexOfAny(['.', '"', ' ']) < 0)
        {
            spellings.Add(group.ToLowerInvariant());
        }

        return spellings.Where(spelling => spelling.Count(char.IsLetterOrDigit) >= MinLengthWithinWords);
    }

    /// <summary>Learns values that are secrets.</summary>
    public void Add(IEnumerable<string> secrets)
    {
        var candidates = secrets.Where(secret => secret.Trim().Length >= MinLength).ToList();
        lock (_lock)
        {
            if (candidates.Where(_knownValues.Add).SelectMany(Spell).Distinct().ToList() is [_, ..] written)
            {
                var spellings = written.Concat(written.SelectMany(SpellInNames));
                _spellings = [.. _spellings.Union(spellings, StringComparer.Ordinal).OrderByDescending(spelling => spelling.Length)];
            }
        }
    }
}
