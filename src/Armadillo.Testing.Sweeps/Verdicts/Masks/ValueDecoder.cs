using System.Buffers.Text;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>A decoded piece of a value. No word continues from one piece into the next.</summary>
/// <param name="Text">The text.</param>
/// <param name="IsSignature">Whether it is a whole JSON Web Token, whose claims are the pieces before it.</param>
internal readonly record struct DecodedPiece(string Text, bool IsSignature = false);

/// <summary>
/// Decodes the values of one varying column, so that a generated part does not hide its neighbors: forms, query strings, escapes, web
/// tokens, and text in Base64, hexadecimal or gzip.
/// </summary>
internal sealed partial class ValueDecoder
{
    /// <summary>A token in a link in a form in Base64 has three levels.</summary>
    private const int MaxDepth = 3;

    /// <summary>Text has a space in about six characters, and Base64 a plus sign in 64.</summary>
    private const int MaxCharactersPerSpace = 6;

    private const int MinBase64Length = 8;

    /// <summary>The parameters and encoded words that do not vary. They may be secrets, which reports recognize only as they are.</summary>
    private readonly HashSet<string> _constants = [];

    /// <summary>A random word is valid text now and then, so words are decoded only where all controls have such a one.</summary>
    private readonly bool _decodesWords;

    public ValueDecoder(List<FieldSeries> samples)
    {
        var words = Collect(samples, ListEncodedWords);
        foreach (var runs in words.Concat(Collect(samples, ListParameterValues)))
        {
            _constants.UnionWith(runs[0].Where(text => runs.TrueForAll(run => run.Contains(text))));
        }

        _decodesWords = words.Exists(runs => runs.TrueForAll(run => !run.IsSubsetOf(_constants)));
    }

    public List<DecodedPiece> Decode(string value)
    {
        var pieces = new List<DecodedPiece>();
        var isCompressed = value.StartsWith("\u001F\u008B", StringComparison.Ordinal);
        var inflated = isCompressed ? BinaryText.ToText(Encoding.Latin1.GetBytes(value)) : null;
        AddEscaped(inflated ?? value, depth: 0, pieces);
        return pieces;
    }

    private static List<List<HashSet<string>>> Collect(List<FieldSeries> samples, Func<FieldUse, IEnumerable<string>> list) =>
        samples.ConvertAll(series => series.Runs.ConvertAll(run => run.SelectMany(list).ToHashSet()));

    private static IEnumerable<string> ListParameterValues(FieldUse use) =>
        Parameter().Matches(use.Field.Value ?? "").Select(parameter => parameter.Groups["value"].Value);

    private static string DecodeParameter(string value)
    {
        // Applications often put Base64 into a link without escaping it.
        var isBase64 = value.Length >= MinBase64Length && !value.Contains('%', StringComparison.Ordinal)
            && (value.EndsWith('=') || value.Count('+') * MaxCharactersPerSpace <= value.Length);
        return Uri.UnescapeDataString(isBase64 ? value : value.Replace('+', ' '));
    }

    private static bool IsDecodable(Match token) => token.Groups["json"].Captures.All(json => Base64Url.IsValid(json.Value));

    private static string Unescape(Match escape) =>
        escape.Value[0] == '&' ? WebUtility.HtmlDecode(escape.Value) : Regex.Unescape($"\\{escape.Value.TrimStart('\\')}");

    private IEnumerable<string> ListEncodedWords(FieldUse use) =>
        from piece in Decode(use.Field.Value ?? "")
        where !piece.IsSignature
        from word in EncodedWord().Matches(piece.Text)
        where BinaryText.ToText(BinaryText.ToBytes(word.Value)) is not null
        select word.Value;

    private void AddEscaped(string text, int depth, List<DecodedPiece> pieces)
    {
        if (depth > MaxDepth)
        {
            pieces.Add(new DecodedPiece(text));
            return;
        }

        text = EscapedCharacter().Replace(text, Unescape);
        var position = 0;
        foreach (var value in Parameter().Matches(text).Select(parameter => parameter.Groups["value"]))
        {
            AddWithTokens(Uri.UnescapeDataString(text[position..value.Index]), depth, pieces);
            if (_constants.Contains(value.Value))
            {
                pieces.Add(new DecodedPiece(value.Value));
            }
            else
            {
                AddEscaped(DecodeParameter(value.Value), depth + 1, pieces);
            }

            position = value.Index + value.Length;
        }

        AddWithTokens(Uri.UnescapeDataString(text[position..]), depth, pieces);
    }

    private void AddWithTokens(string text, int depth, List<DecodedPiece> pieces)
    {
        var position = 0;
        foreach (var token in WebToken().Matches(text).Where(IsDecodable))
        {
            // The claims and the header are compared, so that a token for the wrong user or with the wrong key is noticed.
            var documents = token.Groups["json"].Captures.Reverse().Select(json => Base64Url.DecodeFromChars(json.ValueSpan));
            AddWithEncodedWords(text[position..token.Index], depth, pieces);
            AddEscaped($"token {string.Join(' ', documents.Select(Encoding.UTF8.GetString))} ", depth + 1, pieces);
            pieces.Add(new DecodedPiece(token.Value, IsSignature: true));
            position = token.Index + token.Length;
        }

        AddWithEncodedWords(text[position..], depth, pieces);
    }

    private void AddWithEncodedWords(string text, int depth, List<DecodedPiece> pieces)
    {
        var position = 0;
        foreach (var word in _decodesWords ? EncodedWord().Matches(text).Where(word => !_constants.Contains(word.Value)) : [])
        {
            if (BinaryText.ToText(BinaryText.ToBytes(word.Value)) is { } content)
            {
                pieces.Add(new DecodedPiece(text[position..word.Index]));
                AddEscaped(content, depth + 1, pieces);
                position = word.Index + word.Length;
            }
        }

        pieces.Add(new DecodedPiece(text[position..]));
    }

    /// <summary>An escape of JSON, perhaps within JSON, or of HTML. Both escape the plus sign of Base64.</summary>
    [GeneratedRegex(@"\\{1,8}(u[0-9A-Fa-f]{4}|/)|&(#[0-9]{1,4}|#x[0-9A-Fa-f]{1,4}|amp|quot);", RegexOptions.ExplicitCapture)]
    private static partial Regex EscapedCharacter();

    /// <summary>A parameter of a form or a query string.</summary>
    [GeneratedRegex(@"(\A|[?&])[\w.%\[\]-]{1,64}=(?!=)(?<value>[^&;\s""<>#]+)", RegexOptions.ExplicitCapture)]
    private static partial Regex Parameter();

    [GeneratedRegex(@"(?<![\w-])((?<json>eyJ[\w-]+)\.){2}[\w-]*", RegexOptions.ExplicitCapture)]
    private static partial Regex WebToken();

    [GeneratedRegex("[A-Za-z0-9+/_-]{16,}={0,2}")]
    private static partial Regex EncodedWord();
}
