using System.Text.Json;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>What a row of a result is.</summary>
internal enum RowKind
{
    /// <summary>A record that was there before the run. A changed record is removed and added.</summary>
    Removed,

    Added,

    /// <summary>A published message, or a call to a stub.</summary>
    Sent,

    Response,
}

/// <summary>A record, a message or a response, with its nested values as fields such as <c>lines[0].price</c>.</summary>
/// <param name="Kind">What it is.</param>
/// <param name="Server">Its server.</param>
/// <param name="Table">Its table. That of a message has the name of the server.</param>
/// <param name="Fields">Its values as text.</param>
internal sealed record ResultRow(RowKind Kind, string Server, RecordTable Table, IReadOnlyList<(string Name, string? Value)> Fields)
{
    /// <summary>Whether its receiver must cope with an exact copy: it is a message, or a call that is idempotent or relayed.</summary>
    public bool MayBeRepeated { get; init; }

    /// <summary>
    /// Whether it is a call as the relay of an outbox makes it: after a poll that has found work, and with the id of a new record at the
    /// end of its path. No relay can avoid a copy, and the receiver can recognize it by that id.
    /// </summary>
    public bool IsRelayed { get; init; }

    /// <summary>Returns the fields of a JSON text, or the text as one field.</summary>
    public static List<(string Name, string? Value)> Parse(string name, string text)
    {
        var fields = new List<(string Name, string? Value)>();
        try
        {
            using var document = JsonDocument.Parse(text, new JsonDocumentOptions { MaxDepth = 200 });
            Flatten(document.RootElement.ValueKind == JsonValueKind.Object ? "" : name, document.RootElement, fields);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return [(name, text)];
        }

        return fields;
    }

    public string? GetValue(string? name) => Fields.FirstOrDefault(field => field.Name == name).Value;

    private static void Flatten(string path, JsonElement value, List<(string Name, string? Value)> fields)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object when value.GetPropertyCount() > 0:
                foreach (var member in value.EnumerateObject())
                {
                    Flatten(path.Length == 0 ? member.Name : $"{path}.{member.Name}", member.Value, fields);
                }

                break;
            case JsonValueKind.Array when value.GetArrayLength() > 0:
                foreach (var (index, item) in value.EnumerateArray().Index())
                {
                    Flatten($"{path}[{index}]", item, fields);
                }

                break;

            // Caches and outboxes store JSON as text.
            case JsonValueKind.String when value.GetString() is ['{', .., '}'] text:
                fields.AddRange(Parse("", text).Select(field => (field.Name.Length == 0 ? path : $"{path}.{field.Name}", field.Value)));
                break;
            case JsonValueKind.String or JsonValueKind.Null:
                fields.Add((path, value.GetString()));
                break;
            default:
                fields.Add((path, value.GetRawText()));
                break;
        }
    }
}

/// <summary>What one run has changed, has sent and has told its callers.</summary>
/// <param name="Rows">The changed records and the messages.</param>
/// <param name="Outcomes">For each action; null for one that has not run.</param>
internal sealed record RunResult(IReadOnlyList<ResultRow> Rows, IReadOnlyList<ActionOutcome?> Outcomes)
{
    public const string ResponseName = "response";

    /// <summary>Returns the records that differ between two states of a table.</summary>
    public static IEnumerable<ResultRow> ListChanges(string server, RecordTable? before, RecordTable? after)
    {
        var counts = new Dictionary<string, int>();
        before?.Records.ForEach(record => counts[record] = counts.GetValueOrDefault(record) - 1);
        after?.Records.ForEach(record => counts[record] = counts.GetValueOrDefault(record) + 1);
        return counts.SelectMany(count => Enumerable.Range(0, Math.Abs(count.Value)).Select(_ =>
            new ResultRow(
                count.Value < 0 ? RowKind.Removed : RowKind.Added, server, (after ?? before)!, ResultRow.Parse("value", count.Key))));
    }

    /// <summary>Returns the messages and the calls to stubs. The work of an application shows in its data instead.</summary>
    /// <param name="requests">The requests of a run, without the polls that have found nothing.</param>
    /// <param name="changes">The records that the run has changed.</param>
    /// <param name="isPoll">Returns whether the idle system sends requests like this one.</param>
    public static IEnumerable<ResultRow> ListSent(List<LoggedRequest> requests, List<ResultRow> changes, Func<WireRequest, bool> isPoll)
    {
        var newIds = GeneratedValues.FindNewIdentifiers(changes);
        var beforePoll = requests.TakeWhile(logged => logged.Request.Route != RequestRoute.Store || !isPoll(logged.Request)).Count();
        foreach (var (index, logged) in requests.Index().Where(logged => logged.Item is { HasArrived: true, Content: not null }))
        {
            var (request, content) = (logged.Request, logged.Content!);
            var isCall = request.Route == RequestRoute.Stub && !logged.WasDuringCheck;
            if (!isCall && request.HasResponse)
            {
                continue;
            }

            // The content of a call begins with a line that has its path and query.
            var lines = isCall ? content.Split('\n', 2) : ["", content];
            var method = request.Text.Split(' ')[0];
            var target = isCall ? $"{method} {lines[0]}" : request.Pattern.Name;
            List<(string Name, string? Value)> fields = [("request", target)];
            fields.AddRange(logged.IdempotencyKey is null ? [] : [("idempotency key", logged.IdempotencyKey)]);
            fields.AddRange(lines[1].Length == 0 ? [] : ResultRow.Parse("body", lines[1]));
            var server = request.Pattern.Server;
            var isIdempotent = !isCall || method is "PUT" or "DELETE" || logged.IdempotencyKey is not null
                || content.Contains("idempoten", StringComparison.OrdinalIgnoreCase);
            var lastSegment = lines[0].Split('?')[0].Split('/')[^1];
            var isRelayed = !isIdempotent && index > beforePoll && GeneratedValues.FindIdentifiers(lastSegment).Any(newIds.Contains);
            yield return new ResultRow(RowKind.Sent, server, new RecordTable(server, server), fields)
            {
                MayBeRepeated = isIdempotent || isRelayed,
                IsRelayed = isRelayed,
            };
        }
    }

    /// <summary>
    /// Returns the response of an action. Only that of a success has a body, because errors contain trace ids and the like.
    /// </summary>
    public ResultRow GetResponse(int action)
    {
        var outcome = Outcomes[action]!;
        List<(string Name, string? Value)> fields = [("status", outcome.Status)];
        fields.AddRange(outcome is { IsSuccess: true, Body: { Length: > 0 } body } ? ResultRow.Parse("value", body) : []);
        var table = new RecordTable(ResponseName, ResponseName);
        return new ResultRow(RowKind.Response, Outcomes.Count == 1 ? "" : SweepActions.GetLetter(action).ToString(), table, fields);
    }

    public IEnumerable<ResultRow> ListResponses() =>
        Enumerable.Range(0, Outcomes.Count).Where(index => Outcomes[index] is not null).Select(GetResponse);
}
