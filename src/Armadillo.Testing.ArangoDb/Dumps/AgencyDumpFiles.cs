using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Dumps;

/// <summary>Writes the configuration and the store of every running agent to the topology's directory, for analysis after a failure.</summary>
internal static class AgencyDumpFiles
{
    private static readonly string[] Routes = ["config", "state"];
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(8);

    /// <param name="clients">Creates the client.</param>
    /// <param name="instances">Instances; only the agents among them are used. A crash of the topology does not end the requests.</param>
    /// <param name="token">The superuser token; null without authentication.</param>
    /// <param name="directory">Directory for the files; created when it does not exist.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public static async Task WriteAsync(
        ArangoHttpClientFactory clients,
        IReadOnlyList<IInstanceInfo> instances,
        string? token,
        string directory,
        CancellationToken cancellationToken)
    {
        using var client = clients.CreateClient(instances);
        using var timeoutSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeoutSource.CancelAfter(Timeout);
        var http = new ArangoHttp(client, token);
        Directory.CreateDirectory(directory);
        await Task.WhenAll(GetAgents(instances).SelectMany(_ => Routes, async (agent, route) =>
        {
            var response = await http.SendAsync(agent.Endpoint!, HttpMethod.Get, $"/_api/agency/{route}", null, timeoutSource.Token).ConfigureAwait(false);
            await File.WriteAllTextAsync(Path.Combine(directory, $"{agent.Name}-{route}.json"), response.Body, timeoutSource.Token).ConfigureAwait(false);
        })).ConfigureAwait(false);
    }

    /// <summary>Starts writing the files, and returns a line for the crash report. The servers that remain may soon be gone too.</summary>
    public static IEnumerable<string> StartWritingAfterCrash(
        ArangoHttpClientFactory clients, Topology topology, IEnumerable<ArangoServer> servers, string? token)
    {
        var runningInstances = servers.Where(server => server.State == InstanceState.Running).Select(server => server.Instance).ToList();
        if (!GetAgents(runningInstances).Any())
        {
            return [];
        }

        var directory = Path.Combine(topology.Workspace.Directory, "agency-at-crash");
        _ = WriteAsync(clients, runningInstances, token, directory, CancellationToken.None).ContinueWith(
            task => topology.Events.Append(new Note($"the agency could not be dumped: {task.Exception?.InnerException!.Message ?? "an agent did not answer in time"}")),
            CancellationToken.None,
            TaskContinuationOptions.NotOnRanToCompletion,
            TaskScheduler.Default);
        return [$"state of the agency in {directory}"];
    }

    private static IEnumerable<IInstanceInfo> GetAgents(IEnumerable<IInstanceInfo> instances) => instances.Where(instance => instance.Role == ArangoRole.Agent.ToRoleName());
}
