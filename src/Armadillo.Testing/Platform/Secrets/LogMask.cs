namespace Armadillo.Testing.Secrets;

/// <summary>
/// Hides the secrets in the log of an application, which has too many lines to read the secret files for each. It reads them only for a
/// word that could be a secret, and that the output of the same test does not have yet.
/// </summary>
/// <param name="secrets">The secrets of the topology.</param>
internal sealed class LogMask(SecretMask secrets)
{
    private const int MaxShownWords = 1000;

    private readonly Lock _lock = new();
    private readonly HashSet<string> _shownWords = new(StringComparer.Ordinal);
    private int _testNumber;

    /// <summary>Returns a text without secrets, including those in files that were written after the start.</summary>
    /// <param name="text">The text.</param>
    /// <param name="testNumber">Changes with each test.</param>
    public string Apply(string text, int testNumber)
    {
        lock (_lock)
        {
            if (testNumber != _testNumber || _shownWords.Count > MaxShownWords)
            {
                _testNumber = testNumber;
                _shownWords.Clear();
            }

            if (AddLongWords(text) || SecretMask.HasCutMark(text))
            {
                secrets.AddFiles();
            }
        }

        return secrets.Apply(text);
    }

    /// <returns>Whether one of them is new.</returns>
    private bool AddLongWords(ReadOnlySpan<char> text)
    {
        var shown = _shownWords.GetAlternateLookup<ReadOnlySpan<char>>();
        var hasNewWord = false;
        foreach (var range in text.SplitAny(SecretSources.WordSeparators))
        {
            hasNewWord |= text[range].Length >= SecretSources.MinWordLength && shown.Add(text[range]);
        }

        return hasNewWord;
    }
}
