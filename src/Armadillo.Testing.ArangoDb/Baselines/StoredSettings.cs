using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Data;
using Armadillo.Testing.ArangoDb.Http;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>
/// The log levels and the query tracking at the baseline. Each server keeps its own in memory, so no write position shows a change.
/// </summary>
/// <param name="arango">The topology. The settings of an existing deployment are left alone, because others may have changed them.</param>
/// <param name="entryPoint">The server whose baseline has the settings. In a cluster or an agency, it stands for all servers.</param>
internal sealed class StoredSettings(ArangoTopology arango, ArangoServer entryPoint)
{
    private List<Setting> _settings = [];

    private IEnumerable<ArangoServer> Servers => arango is ArangoSingleServer ? [entryPoint] : arango.Servers;

    public async Task CaptureAsync(IReadOnlyCollection<string> databases, CancellationToken cancellationToken)
    {
        if (arango.IsDeployment)
        {
            return;
        }

        var logLevels = Servers.Select(server => ReadAsync(server, ArangoTopology.LogLevelRoute, cancellationToken));
        var tracking =
            from server in OpenTransactions.ListOwners(arango, entryPoint)
            from database in databases
            select ReadAsync(server, $"{ApiRoute.Database(database)}/_api/query/properties", cancellationToken);
        _settings = [.. (await Task.WhenAll(logLevels.Concat(tracking)).ConfigureAwait(false)).OfType<Setting>()];
    }

    public async Task RestoreAsync(CancellationToken cancellationToken)
    {
        foreach (var (server, path, values) in await FindChangedAsync(cancellationToken).ConfigureAwait(false))
        {
            await server.SendOrThrowAsync(HttpMethod.Put, path, values, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Returns lines for a dump. They have only the differences, because the servers of a cluster may come and go.</summary>
    public async Task<IEnumerable<string>> DumpAsync(CancellationToken cancellationToken) =>
        from setting in await FindChangedAsync(cancellationToken).ConfigureAwait(false)
        select $"{setting.Path} of {setting.Server.Name} is no longer {setting.Values.ToJsonString()}";

    /// <returns>Null if the server is down or refuses, as it does with <c>--log.api-enabled false</c>.</returns>
    private static async Task<Setting?> ReadAsync(ArangoServer server, string path, CancellationToken cancellationToken)
    {
        if (server.State != InstanceState.Running)
        {
            return null;
        }

        try
        {
            var response = await server.SendOrThrowAsync(HttpMethod.Get, path, null, cancellationToken).ConfigureAwait(false);
            return response.Json is JsonObject values ? new Setting(server, path, values) : null;
        }
        catch (ArangoRequestException e) when (e.Response is not null)
        {
            return null;
        }
    }

    /// <summary>Returns the saved values that the servers no longer have.</summary>
    private async Task<List<Setting>> FindChangedAsync(CancellationToken cancellationToken)
    {
        if (arango.Changes.Describe().Any())
        {
            // A temporary change must outlast a reset during its test. It is undone before the reset that follows the test.
            return [];
        }

        var settings = await Task.WhenAll(_settings.Select(async saved =>
        {
            // Only values that both have, because another version of the server has other log topics.
            var current = await ReadAsync(saved.Server, saved.Path, cancellationToken).ConfigureAwait(false);
            var changed = (current?.Values ?? []).Where(value => !JsonNode.DeepEquals(value.Value, saved.Values[value.Key]));
            return saved with { Values = ResetPass.Pick(saved.Values, [.. changed.Select(value => value.Key)]) };
        })).ConfigureAwait(false);
        return [.. settings.Where(setting => setting.Values.Count > 0)];
    }

    private sealed record Setting(ArangoServer Server, string Path, JsonObject Values);
}
