using System.Globalization;
using System.Net;
using System.Reflection;
using System.Text;
using Docker.DotNet;
using Docker.DotNet.Models;
using DotNet.Testcontainers.Configurations;
using DotNet.Testcontainers.Containers;

namespace Armadillo.Testing.Testcontainers;

/// <summary>Does what <see cref="IContainer"/> has no method for, through the client of Testcontainers.</summary>
internal sealed class EngineRequests(IContainer container)
{
    private static readonly TimeSpan _removalInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>The container's engine. Testcontainers does not tell it, so a version without this field gets the default one.</summary>
    public IDockerEndpointAuthenticationConfiguration Endpoint { get; } =
        container is DockerContainer
        && typeof(DockerContainer).GetField("_configuration", BindingFlags.Instance | BindingFlags.NonPublic)?.GetValue(container)
            is IContainerConfiguration { DockerEndpointAuthConfig: { } endpoint }
            ? endpoint
            : TestcontainersSettings.OS.DockerEndpointAuthConfig;

    /// <summary>
    /// Whether Testcontainers knows a container. The engine calls one dead in the last moment of its removal, and Testcontainers keeps
    /// the state that it has seen after its stop.
    /// </summary>
    public bool HasContainer => container.State is not (TestcontainersStates.Undefined or TestcontainersStates.Dead);

    /// <summary>Whether <c>WithReuse</c> or <c>WithCleanUp(false)</c> asks that the container stays. It then has no session.</summary>
    public static bool IsKept(ContainerInspectResponse description) =>
        description.Config?.Labels is not { } labels
        || !labels.TryGetValue(ResourceReaper.ResourceReaperSessionLabel, out var session)
        || !Guid.TryParse(session, out var id) || id == Guid.Empty;

    /// <summary>Which directory has the data is unknown, so any tmpfs counts.</summary>
    public static bool LosesDataOnRestart(ContainerInspectResponse description) =>
        description.HostConfig is { AutoRemove: true } or { Tmpfs.Count: > 0 }
        || description.Mounts?.Any(mount => mount.Type == "tmpfs") == true;

    /// <returns>Null when the container does not exist.</returns>
    public async Task<ContainerInspectResponse?> InspectAsync(CancellationToken cancellationToken)
    {
        if (!HasContainer)
        {
            return null;
        }

        using var client = CreateClient();
        try
        {
            return await client.Containers.InspectContainerAsync(container.Id, cancellationToken).ConfigureAwait(false);
        }
        catch (DockerApiException e) when (e.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    /// <summary>The same, but waits until the engine has removed a container that has ended and has <c>WithAutoRemove</c>.</summary>
    public async Task<ContainerInspectResponse?> WaitForRemovalOrInspectAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var description = await InspectAsync(cancellationToken).ConfigureAwait(false);
            if (description is not { State: { Running: false, Status: not "created" }, HostConfig.AutoRemove: true })
            {
                return description;
            }

            await Task.Delay(_removalInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }
    }

    public async Task KillAsync(CancellationToken cancellationToken)
    {
        using var client = CreateClient();
        await IgnoreEndedAsync(client.Containers.KillContainerAsync(container.Id, new(), cancellationToken)).ConfigureAwait(false);
        await IgnoreEndedAsync(client.Containers.WaitContainerAsync(container.Id, cancellationToken)).ConfigureAwait(false);
    }

    /// <summary>Deletes the container with its anonymous volumes, as Testcontainers does.</summary>
    public async Task RemoveAsync(CancellationToken cancellationToken)
    {
        using var client = CreateClient();
        var parameters = new ContainerRemoveParameters { Force = true, RemoveVolumes = true };
        await IgnoreEndedAsync(client.Containers.RemoveContainerAsync(container.Id, parameters, cancellationToken)).ConfigureAwait(false);
        await WaitForRemovalOrInspectAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns what the container has logged since its last start.</summary>
    public async Task<string> ReadLogAsync(ContainerInspectResponse description, CancellationToken cancellationToken)
    {
        using var log = new StringWriter();
        try
        {
            await CopyLogAsync(description, follows: false, skippedLength: 0, log, cancellationToken).ConfigureAwait(false);
        }
        catch (DockerApiException)
        {
            // Its log driver cannot be read, which FollowLogAsync reports.
        }

        return log.ToString();
    }

    /// <summary>Copies what the container logs after the characters that <see cref="ReadLogAsync"/> has returned.</summary>
    public Task FollowLogAsync(
        ContainerInspectResponse description, int skippedLength, TextWriter log, CancellationToken cancellationToken) =>
        CopyLogAsync(description, follows: true, skippedLength, log, cancellationToken);

    private async Task CopyLogAsync(
        ContainerInspectResponse description, bool follows, int skippedLength, TextWriter log, CancellationToken cancellationToken)
    {
        using var client = CreateClient();
        var parameters = new ContainerLogsParameters
        {
            ShowStdout = true,
            ShowStderr = true,
            Follow = follows,
            Since = GetEndOfEarlierRun(description.State?.FinishedAt),
        };
        using var stream = await client.Containers.GetContainerLogsAsync(description.ID, parameters, cancellationToken)
            .ConfigureAwait(false);
        var decoder = Encoding.UTF8.GetDecoder();
        var bytes = new byte[8192];
        var characters = new char[bytes.Length + 1];
        while (await stream.ReadOutputAsync(bytes, 0, bytes.Length, cancellationToken).ConfigureAwait(false) is { EOF: false } read)
        {
            var length = decoder.GetChars(bytes, 0, read.Count, characters, 0);
            var start = Math.Min(length, skippedLength);
            skippedLength -= start;
            await log.WriteAsync(characters, start, length - start).ConfigureAwait(false);
        }
    }

    private static async Task IgnoreEndedAsync(Task request)
    {
        try
        {
            await request.ConfigureAwait(false);
        }
        catch (DockerApiException e) when (e.StatusCode is HttpStatusCode.Conflict or HttpStatusCode.NotFound)
        {
            // It has just exited, or the engine is removing it.
        }
    }

    private DockerClient CreateClient() => Endpoint.GetDockerClientBuilder(ResourceReaper.DefaultSessionId).Build();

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
