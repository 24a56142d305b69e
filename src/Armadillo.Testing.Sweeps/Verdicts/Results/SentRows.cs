using System.Net.Http.Headers;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Records;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Turns messages and the calls to stubs and fakes into rows. The work of an application shows in its data instead.</summary>
internal static class SentRows
{
    public const string RequestField = Delivery.RequestField;
    public const string QueryField = PossibleSecrets.QueryField;
    public const string IdempotencyKeyField = "idempotency key";

    /// <summary>Consumers recognize a copy by it, so it is compared as a field.</summary>
    private const string MessageIdHeader = "properties.message-id";

    /// <summary>No parameter has a space in its name.</summary>
    private const string MethodField = "called method";

    private const string Boundary = "boundary";

    /// <summary>Marks the call that decides what a resource holds in the end.</summary>
    private const string LastField = "last to its address";

    /// <param name="requests">The requests of a run.</param>
    /// <param name="actionsEnd">When the last action has returned, as a timestamp of the system.</param>
    public static List<ResultRow> List(IEnumerable<LoggedRequest> requests, long actionsEnd)
    {
        var rows = new List<ResultRow>();
        foreach (var logged in requests.Where(logged => IsCompared(logged) && !IsSafeCall(logged)))
        {
            var row = logged.Request.HasResponse ? ReadCall(logged) : ReadMessage(logged);
            rows.Add(row with { Delivery = row.Delivery! with { IsLate = logged.Timestamp > actionsEnd } });
        }

        MarkLastReplacements(rows);
        return rows;
    }

    /// <summary>Returns the calls that should change nothing, such as those with <c>GET</c>.</summary>
    public static IEnumerable<ResultRow> ListSafeCalls(IEnumerable<LoggedRequest> requests) =>
        requests.Where(logged => IsCompared(logged) && IsSafeCall(logged)).Select(ReadCall);

    /// <param name="calls">The calls to fakes in a run, in their order.</param>
    /// <param name="requests">The requests of that run, without the ignored writes.</param>
    public static IEnumerable<ResultRow> ListFakeCalls(IEnumerable<FakeCall> calls, IReadOnlyList<LoggedRequest> requests)
    {
        var firstWrite = requests.FirstOrDefault(logged => logged.Request.Kind == RequestKind.Write)?.Timestamp ?? long.MaxValue;
        var failure = requests.FirstOrDefault(logged => logged.Fate != RequestFate.Completed)?.Timestamp ?? long.MaxValue;
        return
            from service in calls.GroupBy(call => call.Service)
            let first = service.First().Timestamp
            from row in service.Select(Read)
            select row with { Delivery = row.Delivery! with { IsOutsideOfWrites = first < firstWrite || first > failure } };
    }

    /// <summary>Returns the row of a call to a fake. Its server and its table have the name of the interface.</summary>
    public static ResultRow Read(FakeCall call)
    {
        List<Field> fields = [new Field(MethodField, call.Method), .. call.Arguments];
        return new ResultRow(RowKind.Sent, call.Service, new RecordTable(call.Service, call.Service), fields)
        {
            Delivery = new Delivery(call.Method, Delivery.MethodOfFakes),
        };
    }

    private static bool IsSafeCall(LoggedRequest logged) => logged.Request is { Kind: RequestKind.Read, HasResponse: true };

    private static bool IsCompared(LoggedRequest logged)
    {
        if (!logged.HasArrived || logged.Content is null)
        {
            return false;
        }

        var isCall = logged.Request.Route == RequestRoute.Stub && !logged.WasDuringCheck;
        return isCall || !logged.Request.HasResponse;
    }

    private static ResultRow ReadMessage(LoggedRequest logged)
    {
        var name = logged.Request.Pattern.Name;
        var ids = logged.Headers.Where(header => header.Key == MessageIdHeader).Select(header => new Field("message id", header.Value));
        List<Field> fields = [new Field(RequestField, logged.Destination ?? name), .. ids];
        return Create(logged, new Delivery(name, Method: null), fields, logged.Content!);
    }

    /// <summary>The content of a call begins with a line that has its path and query.</summary>
    private static ResultRow ReadCall(LoggedRequest logged)
    {
        logged = WithPlainBoundary(logged);
        var lines = logged.Content!.Split('\n', 2);
        var target = lines[0].Split('?', 2);
        var method = logged.Request.Original?.HttpTarget?.Method ?? "";
        List<Field> fields = [new Field(RequestField, $"{method} {target[0]}")];
        if (target is [_, var query])
        {
            fields.Add(new Field(QueryField, query));
        }

        if (logged.IdempotencyKey is { } key)
        {
            fields.Add(new Field(IdempotencyKeyField, key));
        }

        var delivery = new Delivery(logged.Request.Pattern.Name, method) { IsSafe = IsSafeCall(logged) };
        return Create(logged, delivery, fields, body: lines[^1]);
    }

    /// <summary>The boundary of a multipart body belongs to the transfer, and a client makes a new one for each attempt.</summary>
    private static LoggedRequest WithPlainBoundary(LoggedRequest call)
    {
        var type = call.Headers.FirstOrDefault(header => header.Key.Equals("Content-Type", StringComparison.OrdinalIgnoreCase));
        if (!MediaTypeHeaderValue.TryParse(type.Value, out var parsed)
            || parsed.Parameters.FirstOrDefault(parameter => parameter.Name == Boundary)?.Value?.Trim('"') is not { Length: > 0 } boundary)
        {
            return call;
        }

        var plainType = KeyValuePair.Create(type.Key, parsed.MediaType!);
        return call with
        {
            Content = call.Content!.Replace($"--{boundary}", $"--{Boundary}", StringComparison.Ordinal),
            Headers = [.. call.Headers.Select(header => header.Key == type.Key ? plainType : header)],
        };
    }

    private static ResultRow Create(LoggedRequest logged, Delivery delivery, List<Field> fields, string body)
    {
        if (body.Length > 0)
        {
            fields.AddRange(FieldParser.Parse("body", body));
        }

        var server = logged.Request.Pattern.Server;
        return new ResultRow(RowKind.Sent, server, new RecordTable(server, server), fields)
        {
            Delivery = delivery,
            Headers = HeaderFields.Select(logged.Headers),
        };
    }

    /// <summary>Calls are compared in any order, but of those that replace one resource, the last one stays.</summary>
    private static void MarkLastReplacements(List<ResultRow> rows)
    {
        var replacements = rows.Index().Where(entry => entry.Item.Delivery!.Method is "PUT" or "DELETE")
            .GroupBy(entry => (entry.Item.Server, entry.Item.GetValue(RequestField)!.Split(' ', 2)[^1], entry.Item.GetValue(QueryField)))
            .ToList();
        foreach (var calls in replacements)
        {
            var last = calls.Last().Item;
            var copies = calls.Where(call => call.Item.Fields.SequenceEqual(last.Fields)).ToList();
            if (copies.Count == calls.Count())
            {
                continue;
            }

            foreach (var (index, row) in copies)
            {
                rows[index] = row with { Fields = [.. row.Fields, new Field(LastField, "true")] };
            }
        }
    }
}
