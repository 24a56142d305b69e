using System.Globalization;
using System.Text.RegularExpressions;
using Docker.DotNet;
using Docker.DotNet.Models;
using Microsoft.Extensions.Logging;

namespace Armadillo.Testing.Containers.Engines;

/// <summary>
/// Deletes what earlier test hosts left behind because their machine or their guardian died with them. A resource goes only if a test host
/// has provably created it, and that host is provably dead.
/// </summary>
internal sealed partial class AbandonedResources(DockerClient client, DateTimeOffset now, ILogger logger)
{
    /// <summary>Age from which a resource is reported when its test host is not visible from here. Few test runs take that long.</summary>
    private static readonly TimeSpan _reportedAge = TimeSpan.FromDays(1);

    private readonly Dictionary<string, IDictionary<string, bool>> _filters =
        new() { ["label"] = new Dictionary<string, bool> { [HostLabels.Owner] = true } };

    private readonly ILogger _logger = logger;
    private readonly HashSet<string> _ownersOfRunningContainers = [];
    private readonly HashSet<string> _volumesOfDeletedContainers = [];

    /// <summary>Never throws: an engine that refuses is no reason to fail a test.</summary>
    internal Task DeleteAsync() => TryAsync(async () =>
    {
        // In this order, because the engine refuses to delete what is in use.
        await DeleteContainersAsync().ConfigureAwait(false);
        await DeleteNetworksAsync().ConfigureAwait(false);
        await DeleteVolumesAsync().ConfigureAwait(false);
    });

    private async Task DeleteContainersAsync()
    {
        var containers = await client.Containers.ListContainersAsync(new() { All = true, Filters = _filters }).ConfigureAwait(false);
        _ownersOfRunningContainers.UnionWith(
            containers.Where(container => container.State is "running" or "paused").Select(running => running.Labels![HostLabels.Owner]));
        foreach (var container in containers)
        {
            // Further names are those of links, and have a second slash.
            var name = container.Names?.Select(name => name.TrimStart('/')).MinBy(name => name.Count('/')) ?? "";
            if (IsAbandoned(name, container.Labels, container.Created, isOursWithoutNameLabel: GeneratedName().IsMatch(name)))
            {
                await TryAsync(() => DeleteContainerAsync(container)).ConfigureAwait(false);
            }
        }
    }

    private async Task DeleteContainerAsync(ContainerListResponse container)
    {
        // An image that was committed from one of our containers passes on its labels, and the user may have reused the name.
        var image = await client.Images.InspectImageAsync(container.ImageID).ConfigureAwait(false);
        if (image.Config?.Labels?.TryGetValue(HostLabels.Connection, out var inherited) == true
            && inherited == container.Labels![HostLabels.Connection])
        {
            return;
        }

        await client.Containers.RemoveContainerAsync(container.ID, new() { Force = true, RemoveVolumes = true }).ConfigureAwait(false);
        _volumesOfDeletedContainers.UnionWith((container.Mounts ?? []).Select(mount => mount.Name).OfType<string>());
    }

    private async Task DeleteNetworksAsync()
    {
        foreach (var network in await client.Networks.ListNetworksAsync(new() { Filters = _filters }).ConfigureAwait(false))
        {
            if (IsAbandoned(network.Name, network.Labels, network.Created, isOursWithoutNameLabel: GeneratedName().IsMatch(network.Name)))
            {
                await TryAsync(() => client.Networks.DeleteNetworkAsync(network.ID)).ConfigureAwait(false);
            }
        }
    }

    private async Task DeleteVolumesAsync()
    {
        var list = await client.Volumes.ListAsync(new VolumesListParameters { Filters = _filters }).ConfigureAwait(false);
        foreach (var volume in list.Volumes ?? [])
        {
            var hasTime = DateTime.TryParse(volume.CreatedAt, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal, out var time);
            if (IsAbandoned(volume.Name, volume.Labels, hasTime ? time : null, _volumesOfDeletedContainers.Contains(volume.Name)))
            {
                await TryAsync(() => client.Volumes.RemoveAsync(volume.Name, force: true)).ConfigureAwait(false);
            }
        }
    }

    /// <param name="name">Name of the resource.</param>
    /// <param name="labels">Its labels.</param>
    /// <param name="createdAt">When it was created, in UTC.</param>
    /// <param name="isOursWithoutNameLabel">What else shows it to be ours. Earlier releases did not set that label.</param>
    private bool IsAbandoned(string name, IDictionary<string, string>? labels, DateTime? createdAt, bool isOursWithoutNameLabel)
    {
        if (labels is null || !labels.TryGetValue(HostLabels.Connection, out var connection)
            || !labels.TryGetValue(HostLabels.Owner, out var owner))
        {
            return false;
        }

        var isOurs = labels.TryGetValue(HostLabels.Name, out var labelledName) ? labelledName == name : isOursWithoutNameLabel;
        if (!isOurs)
        {
            return false;
        }

        if (HostLabels.IsAlive(owner) is { } isAlive)
        {
            return !isAlive;
        }

        // The other two conditions protect a clone of this machine that uses the same engine.
        var age = now.UtcDateTime - createdAt;
        if (HostLabels.IsOfAnotherBoot(labels)
            && age > TimeSpan.FromMilliseconds(Environment.TickCount64) && !_ownersOfRunningContainers.Contains(owner))
        {
            return true;
        }

        if (age > _reportedAge)
        {
            LogUnknownOwner(name, connection);
        }

        return false;
    }

    private static async Task TryAsync(Func<Task> step)
    {
        try
        {
            await step().ConfigureAwait(false);
        }
        catch (Exception e) when (EngineError.IsEngineError(e) || e is ObjectDisposedException)
        {
            // The next run tries again.
        }
    }

    [GeneratedRegex("^armadillo-.*-[0-9a-f]{8}$")]
    private static partial Regex GeneratedName();

    [LoggerMessage(
        LogLevel.Warning,
        "{Name} in the container engine is more than a day old. It was not deleted, because its test host may still run elsewhere. "
        + "If that host has ended, delete it and what else has the label armadillo.host={Connection}.")]
    private partial void LogUnknownOwner(string name, string connection);
}
