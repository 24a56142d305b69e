using System.Globalization;
using System.Text.Json.Nodes;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Bundles;

/// <summary>Adds to failure bundles what each running server answers to a request.</summary>
/// <param name="topologies">The topologies of the test.</param>
/// <param name="title">Heading.</param>
/// <param name="path">The route.</param>
/// <param name="describe">Gets the answer and the start of the test. Returns lines; null to leave the server out.</param>
internal sealed class ServerSection(
    KitServers<ArangoTopology> topologies, string title, string path, Func<ArangoResponse, DateTimeOffset, IEnumerable<string>?> describe)
    : IBundleSection
{
    private const int MaxEntries = 1000;

    public string Title => title;

    /// <summary>Whether agents are asked, too.</summary>
    private bool IncludesAgents { get; init; }

    /// <summary>The metrics, without those that are zero.</summary>
    public static ServerSection ForMetrics(KitServers<ArangoTopology> topologies) => new(
        topologies,
        "Metrics",
        ArangoServer.MetricsPath,
        static (response, _) => ArangoServer.ParseMetrics(response.Body).Where(metric => metric.Value != 0)
            .Select(metric => string.Create(CultureInfo.InvariantCulture, $"{metric.Key} {metric.Value}")))
    {
        IncludesAgents = true,
    };

    /// <summary>The HTTP requests that a server got, from 3.12.5 on.</summary>
    public static ServerSection ForApiCalls(KitServers<ArangoTopology> topologies) => new(
        topologies,
        "API calls",
        "/_admin/server/api-calls",
        static (response, begin) => ReadRecording(
            response, begin, "calls", call => $"{call["requestType"]} /_db/{call["database"]}{call["path"]}"));

    /// <summary>The AQL queries that a server ran, from 3.12.6 on.</summary>
    public static ServerSection ForQueries(KitServers<ArangoTopology> topologies) => new(
        topologies,
        "AQL queries",
        "/_admin/server/aql-queries",
        static (response, begin) => ReadRecording(
            response, begin, "queries", query => $"[{query["database"]}] {query["query"]} {query["bindVars"]?.ToJsonString()}"));

    public async Task<string?> DescribeAsync(TestIdentity test, CancellationToken cancellationToken)
    {
        var events = topologies.All.SelectMany(topology => topology.Events.Events);
        var begin = events.LastOrDefault(e => e is TestStarted && e.Test == test.DisplayName)?.Time ?? DateTimeOffset.MinValue;
        var servers = topologies.All.SelectMany(topology => topology.Servers)
            .Where(server => server.State == InstanceState.Running && (IncludesAgents || server.Role != ArangoRole.Agent));
        var texts = await Task.WhenAll(servers.Select(async server =>
        {
            var (response, problem) = await server.GetForReportAsync(path, cancellationToken).ConfigureAwait(false);
            var lines = response is null ? [problem] : describe(response, begin);
            return lines is null ? null : string.Join('\n', lines.Prepend(server.Name));
        })).ConfigureAwait(false);
        return string.Join("\n\n", texts.OfType<string>()) is { Length: > 0 } text ? text : null;
    }

    /// <summary>Reads what newer servers record by themselves. Older ones do not have the route and are left out.</summary>
    private static IEnumerable<string>? ReadRecording(
        ArangoResponse response, DateTimeOffset begin, string list, Func<JsonNode, string> describe)
    {
        var entries = response.IsSuccess ? response.Json?["result"]?[list] as JsonArray ?? [] : [];
        var lines = entries.OfType<JsonNode>().Select(entry => (Time: ParseTime(entry["timeStamp"]), Text: describe(entry)))

            // The servers write whole seconds.
            .Where(entry => entry.Time is null || entry.Time.Value.AddSeconds(1) > begin).OrderBy(entry => entry.Time).ToList();
        return lines.Count == 0 ? null : lines.TakeLast(MaxEntries)
            .Select(line => string.Create(CultureInfo.InvariantCulture, $"{line.Time:HH:mm:ss.fff} {line.Text}"));
    }

    private static DateTimeOffset? ParseTime(JsonNode? text) =>
        DateTimeOffset.TryParse(text?.ToString(), CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time : null;
}
