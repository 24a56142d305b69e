using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps;

/// <summary>
/// The query, the headers and the body of an HTTP call or a message, as fields. They may be secrets, so nothing may print them. They are
/// parsed on first use, which only a request with the pattern of a poll needs.
/// </summary>
internal sealed partial class CallContent
{
    private readonly string _query;
    private readonly IReadOnlyList<KeyValuePair<string, string>> _headers;
    private readonly string _body;

    private CallContent(string query, IReadOnlyList<KeyValuePair<string, string>> headers, string body) =>
        (_query, _headers, _body) = (query, headers, body);

    public IReadOnlyDictionary<CallField, CallValue> Fields => field ??= ReadFields();

    /// <summary>Is equal for calls with the same fields, whatever their values.</summary>
    public string Shape => field ??= string.Join(
        '\n', Fields.Keys.Where(key => key.IsPartOfShape).Select(key => $"{key.Part} {key.Name}").Order(StringComparer.Ordinal));

    /// <summary>Returns null for a request that is neither a call nor a message, or whose content was not kept.</summary>
    public static CallContent? Of(ProtocolRequest request)
    {
        if (request.Content is not { } content)
        {
            return null;
        }

        if (!request.HasResponse)
        {
            return new CallContent(query: "", request.Headers, content);
        }

        // A long poll that was sent before the sweep began has lost its headers and its body.
        if (request.Headers.Count == 0 || content.Split('\n', 2) is not [var target, var body])
        {
            return null;
        }

        return new CallContent(target.Split('?', 2) is [_, var query] ? query : "", request.Headers, body);
    }

    public CallValue GetValue(CallField key) => Fields.GetValueOrDefault(key, CallValue.Empty);

    private static List<(CallField Key, string Text)> ReadBody(string body)
    {
        if (body.Length == 0)
        {
            return [];
        }

        if (body.AsSpan().TrimStart() is ['{' or '[', ..] && TryReadJson(body) is { } fields)
        {
            return fields;
        }

        return Form().IsMatch(body) ? [.. ReadForm(CallPart.Body, body)] : [(new CallField(CallPart.Body, ""), body)];
    }

    private static IEnumerable<(CallField Key, string Text)> ReadForm(CallPart part, string form)
    {
        foreach (var pair in form.Split('&', StringSplitOptions.RemoveEmptyEntries).Select(pair => pair.Split('=', 2)))
        {
            var name = Generalize(WebUtility.UrlDecode(pair[0]));
            yield return (new CallField(part, name), pair is [_, var value] ? WebUtility.UrlDecode(value) : "");
        }
    }

    private static List<(CallField Key, string Text)>? TryReadJson(string body)
    {
        try
        {
            using var document = JsonDocument.Parse(body);
            var fields = new List<(CallField Key, string Text)>();
            AddJson(fields, "", document.RootElement);
            return fields;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // The second is thrown for an escape that is half of a character.
            return null;
        }
    }

    /// <summary>The items of an array share one name, so their number does not matter.</summary>
    private static void AddJson(List<(CallField Key, string Text)> fields, string name, JsonElement element)
    {
        var key = new CallField(CallPart.Body, name);
        if (key.IsIncidental)
        {
            return;
        }

        fields.Add((key, element.ValueKind == JsonValueKind.String ? element.GetString()! : ""));
        if (element.ValueKind == JsonValueKind.Object)
        {
            foreach (var property in element.EnumerateObject())
            {
                AddJson(fields, $"{name}.{Generalize(property.Name)}", property.Value);
            }
        }
        else if (element.ValueKind == JsonValueKind.Array)
        {
            foreach (var item in element.EnumerateArray())
            {
                AddJson(fields, name, item);
            }
        }
    }

    /// <summary>A name may be a generated key of a dictionary, or have a position, as in <c>Entry.1.Id</c>.</summary>
    private static string Generalize(string name) =>
        string.Join('.', name.Split('.').Select(piece => piece.Any(char.IsAsciiDigit) ? "*" : piece));

    private Dictionary<CallField, CallValue> ReadFields()
    {
        var headers = _headers.Select(header => (Key: new CallField(CallPart.Header, header.Key.ToLowerInvariant()), Text: header.Value));
        return ReadForm(CallPart.Query, _query).Concat(headers).Concat(ReadBody(_body))
            .GroupBy(entry => entry.Key, entry => entry.Text)
            .Where(texts => !texts.Key.IsIncidental)
            .ToDictionary(texts => texts.Key, texts => new CallValue(string.Join(' ', texts)));
    }

    /// <summary>Base64 has equals signs only at its end.</summary>
    [GeneratedRegex(@"^[\w.%\[\]-]+=[^=\s]\S*$")]
    private static partial Regex Form();
}
