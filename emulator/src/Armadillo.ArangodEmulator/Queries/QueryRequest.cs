using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Documents;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries;

/// <summary>A query as a client has sent it.</summary>
/// <param name="Text">The AQL.</param>
/// <param name="Body">The body of the request, with the bind parameters and the options.</param>
/// <param name="Database">The name of the database.</param>
/// <param name="User">Empty without authentication.</param>
internal sealed record QueryRequest(string Text, JsonObject Body, string Database, string User)
{
    /// <summary>Finds a collection to read or (true) to write, and checks the rights to it.</summary>
    public required Func<string, bool, Task<IDocuments>> Open { get; init; }

    public required bool IsInStreamTransaction { get; init; }

    /// <summary>Called when others can see the query and kill it.</summary>
    public Action? OnListed { get; init; }

    public AqlValue Settings { get; } = JsonValues.FromJson(Numbers.CanonicalCopy(Body));

    public AqlValue Options => Settings["options"];

    public bool IsStream => Options["stream"].IsTrue;
}
