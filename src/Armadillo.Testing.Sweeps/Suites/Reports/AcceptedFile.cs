using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>The content of a file of accepted findings. Adding entries keeps all text that the user has written.</summary>
internal sealed partial class AcceptedFile(string text)
{
    private static readonly JsonSerializerOptions _json = new(JsonSerializerDefaults.Web)
    {
        AllowDuplicateProperties = false,
        AllowTrailingCommas = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        ReadCommentHandling = JsonCommentHandling.Skip,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    };

    private readonly byte[] _utf8 = Encoding.UTF8.GetBytes(string.IsNullOrWhiteSpace(text) ? $"[]{Environment.NewLine}" : text);

    public static string Format(AcceptedFinding entry) => JsonSerializer.Serialize(entry, _json);

    /// <exception cref="JsonException">The file is no array of entries.</exception>
    public List<AcceptedFinding> ReadEntries()
    {
        var entries = JsonSerializer.Deserialize<List<AcceptedFinding?>>(_utf8, _json) ?? [];
        return [.. entries.Select((entry, index) => Normalize(entry ?? throw new JsonException($"Entry {index + 1} is null.")))];

        static AcceptedFinding Normalize(AcceptedFinding entry) =>
            new(entry.Route.Trim(), entry.Sweep.Trim().ToLowerInvariant(), entry.Finding.Trim(), entry.Reason.Trim());
    }

    /// <summary>Returns the content as UTF-8, with further entries at its end, one on each line.</summary>
    /// <exception cref="JsonException">The file is no array.</exception>
    public byte[] Append(IEnumerable<AcceptedFinding> entries)
    {
        var (lastEntryEnd, arrayEnd) = FindEnd();
        var lineEnd = Array.IndexOf(_utf8, (byte)'\r') >= 0 ? "\r\n" : "\n";
        var head = _utf8.AsSpan(0, lastEntryEnd ?? 0);
        var comments = _utf8.AsSpan(head.Length..arrayEnd).TrimEnd(" \t"u8);
        var hasComma = Comment().Replace(Encoding.UTF8.GetString(comments), "").Contains(',', StringComparison.Ordinal);
        var comma = lastEntryEnd is null || hasComma ? ""u8 : ","u8;
        var lines = string.Join($",{lineEnd}", entries.Select(entry => $"  {Format(entry)}"));
        var added = Encoding.UTF8.GetBytes($"{(comments.EndsWith((byte)'\n') ? "" : lineEnd)}{lines}{lineEnd}");
        return [.. head, .. comma, .. comments, .. added, .. _utf8[arrayEnd..]];
    }

    [GeneratedRegex(@"//[^\r\n]*|/\*.*?\*/", RegexOptions.Singleline)]
    private static partial Regex Comment();

    private EndOfArray FindEnd()
    {
        var options = new JsonReaderOptions { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };
        var reader = new Utf8JsonReader(_utf8, options);
        if (!reader.Read() || reader.TokenType != JsonTokenType.StartArray)
        {
            throw new JsonException("It is not an array.");
        }

        int? lastEntryEnd = null;
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            reader.Skip();
            lastEntryEnd = (int)reader.BytesConsumed;
        }

        return new EndOfArray(lastEntryEnd, (int)reader.TokenStartIndex);
    }

    /// <param name="LastEntryEnd">The position after the last entry; null for an empty array.</param>
    /// <param name="Bracket">The position of the closing bracket.</param>
    private sealed record EndOfArray(int? LastEntryEnd, int Bracket);
}
