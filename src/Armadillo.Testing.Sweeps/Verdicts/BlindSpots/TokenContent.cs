using System.Text;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Looks for data within a generated word, as in Protocol Buffers with a random id, or in a path with two tokens.</summary>
internal static partial class TokenContent
{
    private const int MinEncodedLength = 16;

    /// <summary>Two random tokens do not share so many characters by chance.</summary>
    private const int TraceLength = 4;

    private const int TailLength = 3;

    /// <summary>An id that begins with the time has fewer bytes in common with that of another run.</summary>
    private const int HeadLength = 6;

    /// <summary>Returns the pieces of a word that another run has too only if they are not random.</summary>
    public static IEnumerable<string> ListTraces(string word)
    {
        // Ids that begin with the time have the same first piece in runs that follow each other.
        var segments = Punctuation().Split(word).Index().Where(segment => segment.Item.Length > 0 && segment.Item != word)
            .Where(segment => segment.Index > 0 || segment.Item.Length < TailLength);
        var traces = segments.Select(segment => $"segment {segment.Item}").ToHashSet();
        if (word.Length < MinEncodedLength || BinaryText.ToBytes(word) is not { Length: > TailLength } bytes)
        {
            return traces;
        }

        traces.Add($"tail {Convert.ToHexString(bytes.AsSpan(^TailLength))}");
        if (bytes.Length > HeadLength && !KnownHead().IsMatch(word))
        {
            traces.Add($"head {Convert.ToHexString(bytes.AsSpan(0, HeadLength))}");
        }

        foreach (Match text in ReadableText().Matches(Encoding.Latin1.GetString(bytes)))
        {
            traces.UnionWith(Enumerable.Range(0, text.Length - TraceLength + 1).Select(start => text.Value.Substring(start, TraceLength)));
        }

        return traces;
    }

    /// <summary>An ObjectId, a ULID, or a password hash of ASP.NET Core Identity.</summary>
    [GeneratedRegex(@"\A([0-9a-f]{24}|0[1-3][0-9A-Z]{24}|AQAAAA.{76,78})\z", RegexOptions.ExplicitCapture)]
    private static partial Regex KnownHead();

    [GeneratedRegex(@"[\W_]")]
    private static partial Regex Punctuation();

    [GeneratedRegex("[A-Za-z ]{4,}")]
    private static partial Regex ReadableText();
}
