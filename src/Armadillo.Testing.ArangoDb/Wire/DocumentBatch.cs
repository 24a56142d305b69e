using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.ArangoDb.Wire;

/// <summary>
/// Makes some documents of an array fail. ArangoDB writes the others, and responds with success and a result for each document. So the
/// server gets the array without those documents, and the client gets their errors in their places.
/// </summary>
internal static class DocumentBatch
{
    private const string CountsHeader = "x-arango-error-codes";

    /// <exception cref="NotSupportedException">The body cannot be read.</exception>
    public static bool Is(ErrorSite site)
    {
        if (new ApiCall(site.Request, body: null).Route is not (["document"] or ["document", _]))
        {
            return false;
        }

        return HttpInjection.ReadBody(site).AsSpan().TrimStart() switch
        {
            ['[', ..] => true,
            ['{', ..] => false,
            _ => throw new NotSupportedException("its body is compressed or VelocyPack, and may have several documents; send plain JSON"),
        };
    }

    /// <param name="site">The documents that fail.</param>
    /// <param name="call">Their request.</param>
    /// <param name="number">The number of the error.</param>
    /// <param name="getMessage">Returns the message for the document at a position.</param>
    public static ErrorInjection Fail(ErrorSite site, ApiCall call, int number, Func<int, string> getMessage)
    {
        var documents = ListItems(HttpInjection.ReadBody(site));
        if (documents?.Count != site.Request.NewStatements.Count)
        {
            throw new NotSupportedException("its array is empty, or has over 512 KiB");
        }

        if (call.IsOn("silent") == true)
        {
            throw new NotSupportedException("with the option silent, the response does not say which document has failed");
        }

        var errors = site.Indexes.ToDictionary(
            index => index,
            index => new JsonObject { ["error"] = true, ["errorNum"] = number, ["errorMessage"] = getMessage(index) }.ToJsonString());
        var others = documents.Where((_, index) => !errors.ContainsKey(index));
        return HttpInjection.Substitute(site, call.Method, $"[{string.Join(',', others)}]", AddErrors);

        HttpReply? AddErrors(HttpReply reply)
        {
            if (ListItems(reply.Body) is not { } results || results.Count + errors.Count != documents.Count)
            {
                return null;
            }

            var remaining = new Queue<string>(results);
            var all = Enumerable.Range(0, documents.Count).Select(index => errors.GetValueOrDefault(index) ?? remaining.Dequeue());
            return reply with { Body = $"[{string.Join(',', all)}]", Headers = AddCount(reply.Headers, number, errors.Count) };
        }
    }

    private static List<string>? ListItems(string body) => ArangoRequest.Parse(body) is { ValueKind: JsonValueKind.Array } array
        ? [.. array.EnumerateArray().Select(item => item.GetRawText())]
        : null;

    /// <summary>The manual gives the header as <c>1200:17,1205:10</c>, but its recordings of a server have a JSON object.</summary>
    private static List<KeyValuePair<string, string>> AddCount(IReadOnlyList<KeyValuePair<string, string>> headers, int number, int count)
    {
        var isCounts = headers.ToLookup(header => header.Key.Equals(CountsHeader, StringComparison.OrdinalIgnoreCase));
        var counts = new SortedDictionary<int, int> { [number] = count };
        foreach (var entry in isCounts[true].SelectMany(header => header.Value.Split(',')))
        {
            var parts = Array.ConvertAll(entry.Split(':'), part => int.Parse(part.Trim('{', '}', '"', ' '), CultureInfo.InvariantCulture));
            counts[parts[0]] = counts.GetValueOrDefault(parts[0]) + parts[1];
        }

        var entries = counts.Select(entry => string.Create(CultureInfo.InvariantCulture, $"\"{entry.Key}\":{entry.Value}"));
        return [.. isCounts[false], new(CountsHeader, $"{{{string.Join(',', entries)}}}")];
    }
}
