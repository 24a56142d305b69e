using System.Globalization;
using System.Text.Json;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ArangoDb.Wire;

/// <summary>A request whose response says more than its status.</summary>
internal sealed class ArangoRequest(RequestKind kind, string name) : ProtocolRequest(kind, name)
{
    private const int MaxDepth = 256;

    /// <summary>Whether it begins a stream transaction, whose id is in the response.</summary>
    public bool IsBegin { get; init; }

    /// <inheritdoc cref="ApiCall.IsJob"/>
    public bool IsJob { get; init; }

    public bool IsQuery { get; init; }

    /// <summary>Whether it is a query whose response counts what it has read or written.</summary>
    public bool IsCounted { get; init; }

    /// <summary>Whether its response has one document, or an array with a document or an error for each of a batch.</summary>
    public bool HasDocuments { get; init; }

    /// <summary>Returns the object in a body; null for anything else, such as VelocyPack or compressed data.</summary>
    public static JsonElement? ParseObject(string? body) => Parse(body) is { ValueKind: JsonValueKind.Object } json ? json : null;

    /// <summary>Returns the JSON in a body; null for anything else.</summary>
    public static JsonElement? Parse(string? body)
    {
        try
        {
            var options = new JsonDocumentOptions { AllowDuplicateProperties = false, MaxDepth = MaxDepth };
            return JsonElement.Parse(body ?? "null", options);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>Returns a member of nested objects; null when it is missing.</summary>
    public static JsonElement? Find(JsonElement? json, params ReadOnlySpan<string> path)
    {
        foreach (var name in path)
        {
            json = json is { ValueKind: JsonValueKind.Object } parent && parent.TryGetProperty(name, out var member) ? member : null;
        }

        return json;
    }

    /// <summary>A write that has changed nothing counts as an effect too, because a client that loses the response cannot tell.</summary>
    public ProtocolResponse Describe(int status, string? body)
    {
        if (status >= 400)
        {
            var code = (ToNumber(Find(ParseObject(body), "errorNum")) ?? status).ToString(CultureInfo.InvariantCulture);
            return new ProtocolResponse($"error {code}") { ErrorCode = code, HasEffect = MayHaveEffect };
        }

        if (IsBegin)
        {
            var id = Find(ParseObject(body), "result", "id")?.ToString();
            return new ProtocolResponse(status.ToString(CultureInfo.InvariantCulture)) { Number = status, TransactionId = id };
        }

        if (HasDocuments && !IsJob && status < 300)
        {
            return DescribeDocuments(status, Parse(body));
        }

        if (!IsCounted || CountDocuments(ParseObject(body)) is not { } count)
        {
            return new ProtocolResponse(status.ToString(CultureInfo.InvariantCulture))
            {
                Number = status,
                HasEffect = MayHaveEffect,
                MayHaveUncountedRows = IsQuery,
            };
        }

        var text = count == 1 ? "1 document" : string.Create(CultureInfo.InvariantCulture, $"{count} documents");
        return new ProtocolResponse(text) { RowCount = count, HasEffect = MayHaveEffect };
    }

    private static long? ToNumber(JsonElement? json) =>
        json is { ValueKind: JsonValueKind.Number } value && value.TryGetInt64(out var number) ? number : null;

    /// <summary>A batch succeeds as a request even if some of its documents fail, so only the outcome of its statement says so.</summary>
    private ProtocolResponse DescribeDocuments(int status, JsonElement? body)
    {
        var outcome = StatementOutcome.Uncounted;
        if (body is { ValueKind: JsonValueKind.Array } batch)
        {
            var codes = batch.EnumerateArray().Where(item => Find(item, "_id") is null).Select(item => ToNumber(Find(item, "errorNum")));
            var count = batch.EnumerateArray().Count(item => Find(item, "_id") is not null);
            outcome = new StatementOutcome(codes.FirstOrDefault()?.ToString(CultureInfo.InvariantCulture), count);
        }
        else if (Find(body, "_id") is not null)
        {
            outcome = outcome with { RowCount = 1 };
        }

        return new ProtocolResponse(status.ToString(CultureInfo.InvariantCulture))
        {
            Number = status,
            StatementOutcomes = [outcome],
            MayHaveUncountedRows = HttpTarget?.Method != "HEAD",
            HasEffect = MayHaveEffect,
        };
    }

    /// <summary>A streaming query goes on, and may write, until its last batch.</summary>
    private long? CountDocuments(JsonElement? cursor)
    {
        if (Find(cursor, "hasMore") is not { ValueKind: JsonValueKind.False })
        {
            return null;
        }

        if (Kind == RequestKind.Write)
        {
            return ToNumber(Find(cursor, "extra", "stats", "writesExecuted"));
        }

        return Find(cursor, "result") is { ValueKind: JsonValueKind.Array } result ? result.GetArrayLength() : null;
    }
}
