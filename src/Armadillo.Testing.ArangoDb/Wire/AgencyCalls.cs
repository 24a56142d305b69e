using System.Text.Json;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ArangoDb.Wire;

/// <summary>Tells failure points which keys a request to the agency uses. Sweeps know such a request only as HTTP.</summary>
internal static class AgencyCalls
{
    /// <returns>Null for any other request.</returns>
    public static ProtocolRequest? Describe(ApiCall call) => call.Route switch
    {
        // What the servers of a topology say to each other is no request of a client.
        ["agency_priv", ..] or ["agency", "agency-callbacks", ..] => WithNewStatements(call.Request, static () => []),
        ["agency", "read" or "write" or "transact" or "transient"] when call.Method == "POST" =>
            WithNewStatements(call.Request, () => [ReadStatement(call)]),
        _ => null,
    };

    /// <summary>Returns the transactions in a body; none when it cannot be read.</summary>
    public static List<JsonElement> ListTransactions(string? body) =>
        ArangoRequest.Parse(body) is { ValueKind: JsonValueKind.Array } all
            ? [.. all.EnumerateArray().Where(transaction => transaction.ValueKind == JsonValueKind.Array)]
            : [];

    private static ProtocolRequest WithNewStatements(ProtocolRequest request, Func<IReadOnlyList<RequestStatement>> read) =>
        new(request.Kind, request.Name)
        {
            Text = request.Text,
            MayHaveEffect = request.MayHaveEffect,
            Content = request.Content,
            Headers = request.Headers,
            ReadStatements = request.ReadStatements,
            ReadNewStatements = read,
        };

    /// <summary>A transaction that reads is a list of keys. One that writes begins with an object that has the keys as its names.</summary>
    private static RequestStatement ReadStatement(ApiCall call)
    {
        var keys = new List<TableAccess>();
        foreach (var transaction in ListTransactions(call.Body).Where(transaction => transaction.GetArrayLength() > 0))
        {
            keys.AddRange(transaction[0].ValueKind == JsonValueKind.Object
                ? transaction[0].EnumerateObject().Select(operation => CreateAccess(TableAccessKind.Overwrite, operation.Name))
                : transaction.EnumerateArray().Select(key => CreateAccess(TableAccessKind.Read, key.ToString())));
        }

        var isWrite = call.Route[1] == "write" || keys.Exists(key => key.Kind != TableAccessKind.Read);
        return new RequestStatement(isWrite ? StatementOperation.Write : StatementOperation.Read) { Source = call.Text, Keys = keys };
    }

    private static TableAccess CreateAccess(TableAccessKind kind, string key) => new(kind, key.Trim('/'));
}
