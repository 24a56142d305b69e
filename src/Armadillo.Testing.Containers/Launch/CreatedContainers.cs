using System.Collections.Concurrent;
using Armadillo.Testing.Containers.Engines;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;
using Docker.DotNet.Models;

namespace Armadillo.Testing.Containers.Launch;

/// <summary>
/// Creates the containers of one topology. An instance that is started again reuses its container and the files in it. Only a changed
/// command or image needs a new one, which takes over the volumes and the directories of the topology.
/// </summary>
/// <param name="connection">The engine.</param>
/// <param name="topology">Name of the topology.</param>
/// <param name="running">Containers that run already. Default: none.</param>
internal sealed class CreatedContainers(EngineConnection connection, string topology, WarmContainers? running = null)
{
    /// <summary>Not keyed by name: a removed instance may be replaced by another one with the same name.</summary>
    private readonly ConcurrentDictionary<object, CreatedContainer> _containers = new(ReferenceEqualityComparer.Instance);
    private readonly ConcurrentDictionary<string, string> _runningIds =
        new(running?.Ids ?? new Dictionary<string, string>(), StringComparer.Ordinal);

    /// <summary>What they share. It can be deleted after them.</summary>
    internal SharedResources Shared { get; } = new(connection, topology, running);

    private HostCopies Copies => LazyInitializer.EnsureInitialized(ref field, () => new HostCopies(connection, Shared));

    /// <summary>
    /// Returns the instance's container. Creates it first, or a new one when the launch has changed. Not cancelled, so that no created
    /// container is lost.
    /// </summary>
    internal async Task<string> GetOrCreateAsync(ProcessLaunch launch, ContainerNetwork network)
    {
        var key = launch.Container!.Key;
        if (_containers.TryGetValue(key, out var existing) && existing.Fits(launch))
        {
            try
            {
                // The engine learns of a crash later than this library. Until then, it connects to the output of the old process.
                _ = await connection.Client.Containers.WaitContainerAsync(existing.Id, CancellationToken.None).ConfigureAwait(false);
                return existing.Id;
            }
            catch (Exception e) when (EngineError.IsEngineError(e))
            {
                throw LaunchErrors.FromEngineError(launch, e);
            }
        }

        var planned = launch;
        launch = await Copies.ApplyAsync(planned).ConfigureAwait(false);
        var id = await CreateAsync(launch, network, existing?.Id).ConfigureAwait(false);
        try
        {
            if (launch.Container!.Spec.Settings is EngineSettings { Files.Count: > 0 } settings)
            {
                ThrowIfMountedFileIsReplaced(launch, settings.Files);
                await ContainerFileCopier.WriteAsync(connection, id, settings.Files).ConfigureAwait(false);
            }

            if (GetMountedPaths(launch).Any(path => !connection.Sees(path)))
            {
                await ContainerFileCopier.SendMountsAsync(connection, id, launch).ConfigureAwait(false);
                if (existing is not null)
                {
                    await ContainerFileCopier.CopyBetweenContainersAsync(connection, existing.Id, id, launch).ConfigureAwait(false);
                }

            }
        }
        catch
        {
            await SharedResources.DeleteContainerAsync(connection, id).ConfigureAwait(false);
            throw;
        }

        _containers[key] = new CreatedContainer(id, planned);
        await (existing is null ? Task.CompletedTask : SharedResources.DeleteContainerAsync(connection, existing.Id)).ConfigureAwait(false);
        return id;
    }

    private async Task<string> CreateAsync(ProcessLaunch launch, ContainerNetwork network, string? predecessorId)
    {
        if (network != ContainerNetwork.Host)
        {
            LaunchErrors.ThrowIfPeerUnreachable(launch, sharesLoopback: network == ContainerNetwork.SharedNamespace);
        }

        try
        {
            var settings = launch.Container!.Spec.Settings as EngineSettings;
            var networkMode = network switch
            {
                _ when settings?.NetworkMode is { } mode =>
                    mode.Contains(':', StringComparison.Ordinal) ? $"container:{GetContainerId(launch, mode)}" : mode,
                ContainerNetwork.Host => "host",
                ContainerNetwork.SharedNamespace => $"container:{await Shared.GetNetworkContainerAsync(launch).ConfigureAwait(false)}",
                _ => await Shared.GetNetworkAsync(settings?.Addresses).ConfigureAwait(false),
            };
            foreach (var mount in launch.Container.Spec.Mounts.Where(
                mount => settings is { CreatesMountedDirectories: true } && !SharedResources.IsVolume(mount) && !Path.Exists(mount.Source)))
            {
                Directory.CreateDirectory(mount.Source);
            }

            await Shared.CreateVolumesAsync(launch.Container.Spec.Mounts, settings).ConfigureAwait(false);
            var parameters = ContainerParameters.Create(launch, topology, networkMode, Shared, connection);
            parameters.HostConfig!.VolumesFrom = predecessorId is null ? null! : [predecessorId];
            if (launch.FileName.Length == 0 && !launch.Container.Spec.RunsAsInitProcess
                && await NeedsInitProcessAsync(parameters.Image!).ConfigureAwait(false))
            {
                (parameters.HostConfig!.PidMode, parameters.HostConfig.Init) = (null!, null);
            }

            parameters.Platform = settings?.Platform!;
            settings?.Apply(parameters, peer => GetContainerId(launch, peer));
            var externalNetworks =
                await ExternalLinks.AddAsync(connection, parameters, settings?.ExternalLinks ?? []).ConfigureAwait(false);
            var id = (await connection.Client.Containers.CreateContainerAsync(parameters, CancellationToken.None).ConfigureAwait(false)).ID;
            foreach (var name in externalNetworks)
            {
                var connect = new NetworkConnectParameters { Container = id };
                await connection.Client.Networks.ConnectNetworkAsync(name, connect, CancellationToken.None).ConfigureAwait(false);
            }

            return id;
        }
        catch (InvalidOperationException e)
        {
            throw LaunchErrors.Create(launch, e.Message + ".", e);
        }
        catch (Exception e) when (EngineError.IsEngineError(e))
        {
            return connection.TryHide(EngineError.Describe(e), GetMountedPaths(launch))
                ? await CreateAsync(launch, network, predecessorId).ConfigureAwait(false)
                : throw LaunchErrors.FromEngineError(launch, e);
        }
    }

    /// <summary>The engine writes through bind mounts, so a config or secret could replace a file of the user.</summary>
    private void ThrowIfMountedFileIsReplaced(ProcessLaunch launch, IReadOnlyDictionary<string, string> files)
    {
        foreach (var (target, content) in files)
        {
            var mount = launch.Container!.Spec.Mounts
                .Where(mount => $"{target}/".StartsWith($"{mount.Target.TrimEnd('/')}/", StringComparison.Ordinal))
                .MaxBy(mount => mount.Target.Length);
            if (mount is null || SharedResources.IsVolume(mount) || !connection.Sees(mount.Source))
            {
                continue;
            }

            var path = Path.GetFullPath(mount.Source + target[mount.Target.TrimEnd('/').Length..]);
            if (File.Exists(path) && FileErrors.ReadOr(null, () => File.ReadAllText(path)) != content)
            {
                var problem = $"the config or secret {target} would replace '{path}' through a mount. Move that file or the target.";
                throw LaunchErrors.Create(launch, problem);
            }
        }
    }

    private static IEnumerable<string> GetMountedPaths(ProcessLaunch launch) => launch.Container!.Spec.Mounts
        .Where(mount => !SharedResources.IsVolume(mount)).Select(mount => mount.Source)
        .Concat(launch.Container.SharedDirectory is { } directory ? [directory] : Array.Empty<string>());

    /// <summary>
    /// Returns the container that <c>service:NAME</c> or <c>container:NAME</c> means. One of the topology must have been started before.
    /// </summary>
    private string GetContainerId(ProcessLaunch launch, string reference)
    {
        var (kind, name) = reference.Split(':', 2) is [var first, var second] ? (first, second) : ("", reference);
        var isContainer = kind == "container";
        return _containers.Values.FirstOrDefault(known => known.Launch.Name == name
                || (isContainer && known.Launch.Container!.Spec.Aliases.Contains(name)))?.Id
            ?? (isContainer
                ? name
                : throw LaunchErrors.Create(launch, $"it shares what belongs to the container of '{name}', which has not been started."));
    }

    /// <summary>Returns whether a Compose <c>network_mode</c> puts the container and another one into one network namespace.</summary>
    internal bool SharesNetwork(ProcessLaunch launch) =>
        FindNetworkOwner(launch) is not null
        || _containers.Values.Select(other => FindNetworkOwner(other.Launch)).OfType<string>()
            .Any(owner => owner == launch.Name || launch.Container!.Spec.Aliases.Contains(owner));

    /// <summary>Returns the name in <c>service:NAME</c> or <c>container:NAME</c>; null for other network modes.</summary>
    private static string? FindNetworkOwner(ProcessLaunch launch) =>
        (launch.Container!.Spec.Settings as EngineSettings)?.NetworkMode?.Split(':', 2) is [_, var name] ? name : null;

    /// <summary>Returns the container of an instance that runs already; null when there is none, or it was returned before.</summary>
    internal string? TakeRunning(ProcessLaunch launch)
    {
        if (!_runningIds.TryRemove(launch.Name, out var id))
        {
            return null;
        }

        _containers[launch.Container!.Key] = new CreatedContainer(id, launch);
        return id;
    }

    /// <summary>Describes them for the next test host.</summary>
    internal WarmContainers Describe() =>
        Shared.Describe(_containers.Values.ToDictionary(container => container.Launch.Name, container => container.Id));

    /// <summary>Deletes them.</summary>
    internal async Task DeleteAsync()
    {
        var ids = _containers.Values.Select(container => container.Id).Concat(_runningIds.Values);
        await Task.WhenAll(ids.Select(id => SharedResources.DeleteContainerAsync(connection, id))).ConfigureAwait(false);
        _containers.Clear();
        _runningIds.Clear();
    }

    /// <summary>Whether the entry point of the image is a supervisor that insists on being process 1, such as that of s6.</summary>
    private async Task<bool> NeedsInitProcessAsync(string image) =>
        (await connection.Client.Images.InspectImageAsync(image).ConfigureAwait(false)).Config?.Entrypoint
            is ["/init" or "/sbin/init" or "/usr/sbin/init" or "/lib/systemd/systemd", ..];

    /// <summary>A container and the launch that it was created for. An engine cannot change its command afterwards.</summary>
    private sealed record CreatedContainer(string Id, ProcessLaunch Launch)
    {
        public bool Fits(ProcessLaunch launch) =>
            launch.FileName == Launch.FileName && launch.Container!.Spec == Launch.Container!.Spec && launch.Limits == Launch.Limits
            && launch.Arguments.SequenceEqual(Launch.Arguments)
            && launch.Environment.Count == Launch.Environment.Count && !launch.Environment.Except(Launch.Environment).Any();
    }
}
