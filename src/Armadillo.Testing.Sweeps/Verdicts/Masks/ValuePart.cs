using System.Text.RegularExpressions;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>
/// The shapes of the parts of a value. A shape never masks anything; it only says which part of a varying value is masked.
/// </summary>
internal enum PartShape
{
    /// <summary>Spaces and punctuation.</summary>
    Separator,

    /// <summary>A number from the range of a sequence.</summary>
    Key,

    /// <summary>What a kit recognizes as the revision of a record.</summary>
    Revision,

    Time,
    Number,
    Word,

    /// <summary>The signature of a JSON Web Token.</summary>
    Signature,
}

/// <summary>One part of a value.</summary>
internal readonly partial record struct ValuePart(PartShape Shape, string Text)
{
    private const int MaxAffixLength = 64;

    /// <summary>A shorter beginning is too often the same in two random words.</summary>
    private const int MinPrefixLength = 3;

    private const int MinLengthWithNumberAsAffix = 10;

    /// <summary>Whether the part can differ between controls.</summary>
    public bool MayVary => Shape is not (PartShape.Separator or PartShape.Key);

    /// <summary>Whether a number at either end may be stable, unlike in a duration such as <c>00:00:01.25</c>.</summary>
    public bool MayHaveNumberAsAffix => Text.Length >= MinLengthWithNumberAsAffix && Text.Any(char.IsLetter);

    /// <summary>A UUID that begins with the time has the same first digits for a minute.</summary>
    private bool HasAffixes => Shape == PartShape.Word && !Guid.TryParseExact(Text, "D", out _);

    public static List<ValuePart> Split(IEnumerable<DecodedPiece> pieces, KeyedRun run)
    {
        var parts = new List<ValuePart>();
        foreach (var piece in pieces)
        {
            if (piece.IsSignature)
            {
                parts.Add(new ValuePart(PartShape.Signature, piece.Text));
            }
            else
            {
                AddPiece(piece.Text, run, parts);
            }
        }

        return parts;
    }

    /// <summary>Returns the beginnings of a word that end with punctuation, such as <c>/orders/</c>, the longest first.</summary>
    public IEnumerable<string> ListPrefixes()
    {
        for (var length = Math.Min(Text.Length - 1, MaxAffixLength); HasAffixes && length >= MinPrefixLength; length--)
        {
            if (IsBoundary(Text[length - 1]))
            {
                yield return Text[..length];
            }
        }
    }

    /// <summary>Returns the ends of a word that begin with punctuation, such as <c>.png</c>, the longest first.</summary>
    public IEnumerable<string> ListSuffixes()
    {
        for (var start = Math.Max(1, Text.Length - MaxAffixLength); HasAffixes && start < Text.Length - 1; start++)
        {
            if (IsBoundary(Text[start]))
            {
                yield return Text[start..];
            }
        }
    }

    private static bool IsBoundary(char character) => !char.IsLetterOrDigit(character);

    private static void AddPiece(string text, KeyedRun run, List<ValuePart> parts)
    {
        var position = 0;
        foreach (var revision in run.Result.FindRevisions(text))
        {
            // Two servers of one kit find the same revisions.
            var (start, length) = revision.GetOffsetAndLength(text.Length);
            if (start >= position)
            {
                AddText(text[position..start], run.Keys, parts);
                parts.Add(new ValuePart(PartShape.Revision, text[revision]));
                position = start + length;
            }
        }

        AddText(text[position..], run.Keys, parts);
    }

    private static void AddText(string text, NewKeys keys, List<ValuePart> parts)
    {
        foreach (var (segment, isKey) in keys.Split(text))
        {
            if (isKey)
            {
                parts.Add(new ValuePart(PartShape.Key, segment));
                continue;
            }

            var position = 0;
            foreach (Match match in Atom().Matches(segment))
            {
                AddWords(segment[position..match.Index], parts);
                var isTime = match.Groups["time"].Success && ClockTime.Parse(match.Value) is not null;
                parts.Add(new ValuePart(isTime ? PartShape.Time : PartShape.Word, match.Value));
                position = match.Index + match.Length;
            }

            AddWords(segment[position..], parts);
        }
    }

    private static void AddWords(string text, List<ValuePart> parts)
    {
        var position = 0;
        foreach (Match match in Word().Matches(text))
        {
            parts.Add(new ValuePart(PartShape.Separator, text[position..match.Index]));
            parts.Add(new ValuePart(Number().IsMatch(match.Value) ? PartShape.Number : PartShape.Word, match.Value));
            position = match.Index + match.Length;
        }

        parts.Add(new ValuePart(PartShape.Separator, text[position..]));
    }

    /// <summary>A UUID or a time, which stay in one piece whatever surrounds them.</summary>
    [GeneratedRegex("[0-9A-Fa-f]{8}(-[0-9A-Fa-f]{4}){3}-[0-9A-Fa-f]{12}|(?<time>" + ClockTime.Pattern + ")", RegexOptions.ExplicitCapture)]
    private static partial Regex Atom();

    /// <summary>It includes the punctuation of Base64, URLs and times of day, so that a random text is one word in every run.</summary>
    [GeneratedRegex(@"([\w+/=.$%~-]|(?<=[0-9]):(?=[0-9]))+", RegexOptions.ExplicitCapture)]
    private static partial Regex Word();

    [GeneratedRegex(@"\A-?[0-9]+(\.[0-9]+)?([eE][+-]?[0-9]+)?\z", RegexOptions.ExplicitCapture)]
    private static partial Regex Number();
}
