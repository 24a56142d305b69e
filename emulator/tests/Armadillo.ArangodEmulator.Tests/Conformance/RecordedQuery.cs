using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Tests.Processes;

namespace Armadillo.ArangodEmulator.Tests.Conformance;

/// <summary>What the emulator made of a query whose result was recorded for ArangoDB's manual.</summary>
internal sealed record RecordedQuery(string Name, bool Agrees, bool IsRefused, string Response)
{
    private const string FileName = "aql-results-3.12.json";

    // The manual leaves the order of these functions' results open.
    private static readonly string[] UnorderedFunctions = ["UNION_DISTINCT(", "INTERSECTION(", "OUTERSECTION(", "MINUS("];

    public static async Task<IReadOnlyList<RecordedQuery>> RunAllAsync(ConformanceServers servers)
    {
        var (port, authorization) = await servers.SingleAsync();
        var results = new List<RecordedQuery>();
        foreach (var recorded in ConformanceData.ReadJson(FileName)["queries"]!.AsArray())
        {
            // The recordings hold each query as the text of a JavaScript template, in which backslashes are doubled.
            var query = ((string)recorded!["query"]!).Replace(@"\\", @"\", StringComparison.Ordinal);
            var body = new JsonObject { ["query"] = query, ["bindVars"] = recorded["bindVars"]!.DeepClone() };
            var answer = await Requests.SendAsync(HttpMethod.Post, port, "/_api/cursor", authorization, body.ToJsonString());
            var agrees = answer.Status == 201
                && JsonNode.DeepEquals(Normalize(query, recorded["result"]!), Normalize(query, answer.Body!["result"]!));
            results.Add(new RecordedQuery((string)recorded["name"]!, agrees, answer.Status == 501, answer.Text));
        }

        return results;
    }

    private static JsonNode Normalize(string query, JsonNode rows)
    {
        if (query.Contains("RANDOM_TOKEN(", StringComparison.Ordinal))
        {
            return string.Join(' ', rows[0]!.AsArray().Select(static token => ((string)token!).Length));
        }

        if (UnorderedFunctions.Any(name => query.Contains(name, StringComparison.Ordinal)))
        {
            return string.Join(' ', rows[0]!.AsArray().Select(static value => value?.ToJsonString()).Order(StringComparer.Ordinal));
        }

        return rows;
    }
}
