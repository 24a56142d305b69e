using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Bundles;

/// <summary>
/// Adds to failure bundles what servers from 3.12.8 on wrote down when they crashed. They keep it in their data directory, so that a crashed server
/// need not answer.
/// </summary>
internal sealed class CrashDumpSection(KitServers<ArangoTopology> topologies) : IBundleSection
{
    private const int MaxFileCharacters = 256 * 1024;

    public string Title => "Crash dumps";

    public async Task<string?> DescribeAsync(TestIdentity test, CancellationToken cancellationToken)
    {
        var servers = topologies.All.SelectMany(topology => topology.Servers);
        var texts = await Task.WhenAll(servers.Select(server => DescribeAsync(server, cancellationToken))).ConfigureAwait(false);
        return string.Join("\n\n", texts.SelectMany(text => text)) is { Length: > 0 } text ? text : null;
    }

    private static async Task<IReadOnlyList<string>> DescribeAsync(ArangoServer server, CancellationToken cancellationToken)
    {
        var directory = Path.Combine(server.Instance.Directories.Data, "crashes");
        if (Directory.Exists(directory))
        {
            return [.. Directory.EnumerateFiles(directory, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal).Select(file => $"{server.Name}: {Path.GetRelativePath(directory, file)}\n{Shorten(File.ReadAllText(file))}")];
        }

        if (server.State != InstanceState.Running || await GetAsync(server, "/_admin/crashes", cancellationToken).ConfigureAwait(false) is not JsonArray { Count: > 0 } ids)
        {
            return [];
        }

        var requests = ids.Select(async id =>
            (Id: id, Dump: await GetAsync(server, ApiRoute.Of("/_admin/crashes", $"{id}"), cancellationToken).ConfigureAwait(false)));
        var dumps = await Task.WhenAll(requests).ConfigureAwait(false);
        return [.. dumps.SelectMany(dump => (dump.Dump?["files"] as JsonObject ?? []).Select(file => $"{server.Name}: {dump.Id}/{file.Key}\n{Shorten($"{file.Value}")}"))];
    }

    private static async Task<JsonNode?> GetAsync(ArangoServer server, string path, CancellationToken cancellationToken) =>
        (await server.GetForReportAsync(path, cancellationToken).ConfigureAwait(false)).Response is { IsSuccess: true } response
            ? response.Json?["result"]
            : null;

    private static string Shorten(string text) =>
        text.Length <= MaxFileCharacters ? text : $"{text[..MaxFileCharacters]}…\n[{text.Length - MaxFileCharacters} more characters]";
}
