using System.Globalization;
using System.Net;
using System.Text;
using Docker.DotNet;
using Docker.DotNet.Models;
using DotNet.Testcontainers.Configurations;
using DotNet.Testcontainers.Containers;

namespace Armadillo.Testing.Testcontainers;

/// <summary>Does what <see cref="IContainer"/> has no method for, through the client and the default engine of Testcontainers.</summary>
internal sealed class EngineRequests(IContainer container)
{
    public async Task<bool> IsRunningAsync(CancellationToken cancellationToken)
    {
        using var client = CreateClient();
        var description = await client.Containers.InspectContainerAsync(container.Id, cancellationToken).ConfigureAwait(false);
        return description.State?.Running == true;
    }

    public async Task KillAsync(CancellationToken cancellationToken)
    {
        using var client = CreateClient();
        try
        {
            await client.Containers.KillContainerAsync(container.Id, new(), cancellationToken).ConfigureAwait(false);
        }
        catch (DockerApiException e) when (e.StatusCode == HttpStatusCode.Conflict)
        {
            // It has just exited.
        }

        await client.Containers.WaitContainerAsync(container.Id, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Copies what the container has logged since its last start.</summary>
    public async Task FollowLogAsync(TextWriter log, CancellationToken cancellationToken)
    {
        using var client = CreateClient();
        var description = await client.Containers.InspectContainerAsync(container.Id, cancellationToken).ConfigureAwait(false);
        var parameters = new ContainerLogsParameters
        {
            ShowStdout = true,
            ShowStderr = true,
            Follow = true,
            Since = GetEndOfEarlierRun(description.State?.FinishedAt),
        };
        using var stream = await client.Containers.GetContainerLogsAsync(container.Id, parameters, cancellationToken).ConfigureAwait(false);
        var decoder = Encoding.UTF8.GetDecoder();
        var bytes = new byte[8192];
        var characters = new char[bytes.Length + 1];
        while (await stream.ReadOutputAsync(bytes, 0, bytes.Length, cancellationToken).ConfigureAwait(false) is { EOF: false } read)
        {
            await log.WriteAsync(characters, 0, decoder.GetChars(bytes, 0, read.Count, characters, 0)).ConfigureAwait(false);
        }
    }

    private static DockerClient CreateClient() =>
        TestcontainersSettings.OS.DockerEndpointAuthConfig.GetDockerClientBuilder(ResourceReaper.DefaultSessionId).Build();

    /// <summary>Returns a Unix time; null for the first run. The engine's clock decides, because it may be on another machine.</summary>
    private static string? GetEndOfEarlierRun(string? finishedAt)
    {
        if (!DateTimeOffset.TryParse(finishedAt, CultureInfo.InvariantCulture, out var end) || end < DateTimeOffset.UnixEpoch)
        {
            return null;
        }

        return (end.ToUnixTimeMilliseconds() / 1000m).ToString("0.000", CultureInfo.InvariantCulture);
    }
}
