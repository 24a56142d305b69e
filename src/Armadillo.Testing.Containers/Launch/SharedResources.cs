using System.Collections.Concurrent;
using System.Net;
using Armadillo.Testing.Containers.Engines;
using Armadillo.Testing.Processes;
using Docker.DotNet;
using Docker.DotNet.Models;

namespace Armadillo.Testing.Containers.Launch;

/// <summary>What the containers of one topology share: a network, created for the first one that needs it, and volumes.</summary>
/// <param name="connection">The engine.</param>
/// <param name="topology">Name of the topology.</param>
/// <param name="running">Containers that run already, with what they share. Default: none.</param>
internal sealed class SharedResources(EngineConnection connection, string topology, WarmContainers? running = null) : IAsyncDisposable
{
    private readonly string _name = running?.ResourceName ?? ContainerParameters.CreateName(topology);
    private readonly ConcurrentDictionary<string, Lazy<Task>> _volumes =
        new((running?.Volumes ?? [])
            .Select(source => KeyValuePair.Create(source, new Lazy<Task>(Task.CompletedTask))), StringComparer.Ordinal);

    private readonly Lock _lock = new();
    private Task<string>? _network = running is { HasNetwork: true } ? Task.FromResult(running.ResourceName) : null;
    private Task<string>? _networkContainer;

    /// <summary>Describes containers that use this, for the next test host.</summary>
    internal WarmContainers Describe(IReadOnlyDictionary<string, string> ids) =>
        new(connection.ConnectionLabel, ids, _name, _network is { IsCompletedSuccessfully: true }, [.. _volumes.Keys]);

    /// <param name="addresses">The addresses of the network, which all containers of the topology name alike. Default: the engine chooses them.</param>
    internal Task<string> GetNetworkAsync(IReadOnlyList<IPAMConfig>? addresses = null)
    {
        lock (_lock)
        {
            // After a failure, a retry may succeed.
            return _network = _network is { IsFaulted: false } ? _network : CreateNetworkAsync(addresses ?? []);
        }
    }

    /// <summary>Whether the source is a volume of the engine, not a path on this machine.</summary>
    internal static bool IsVolume(ContainerMount mount) => mount.Source.AsSpan().IndexOfAny('/', '\\') < 0;

    /// <summary>
    /// Returns the container in whose network those of <see cref="ContainerNetwork.SharedNamespace"/> run. It only keeps the network alive, so that any other container can stop. The first
    /// launch supplies its image, and the ports of all instances, which it publishes.
    /// </summary>
    internal Task<string> GetNetworkContainerAsync(ProcessLaunch launch)
    {
        lock (_lock)
        {
            return _networkContainer = _networkContainer is { IsFaulted: false } ? _networkContainer : CreateNetworkContainerAsync(launch);
        }
    }

    internal static Task DeleteContainerAsync(EngineConnection connection, string id) =>
        DeleteAsync(() => connection.Client.Containers.RemoveContainerAsync(id, new ContainerRemoveParameters { Force = true, RemoveVolumes = true }, CancellationToken.None));

    /// <summary>
    /// Creates the volumes among the mounts, unless another container has them already. Podman would create them without labels.
    /// </summary>
    internal async Task CreateVolumesAsync(IEnumerable<ContainerMount> mounts, EngineSettings? settings)
    {
        foreach (var source in mounts.Where(IsVolume).Select(mount => mount.Source).Distinct())
        {
            var driver = settings?.VolumeDrivers.GetValueOrDefault(source);
            var name = GetVolumeName(source);
            var parameters = new VolumesCreateParameters
            {
                Name = name,
                Labels = connection.GetLabels(name),
                Driver = driver?.Name!,
                DriverOpts = driver?.Options!,
            };
            await _volumes.GetOrAdd(source, _ => new Lazy<Task>(() => connection.Client.Volumes.CreateAsync(parameters))).Value
                .ConfigureAwait(false);
        }
    }

    /// <summary>Returns the mount for the engine.</summary>
    internal Mount CreateMount(ContainerMount mount)
    {
        var isVolume = IsVolume(mount);
        return new Mount
        {
            Type = isVolume ? "volume" : "bind",
            Source = isVolume ? GetVolumeName(mount.Source) : mount.Source,
            Target = mount.Target,
            ReadOnly = mount.IsReadOnly,
            VolumeOptions = isVolume ? new VolumeOptions { NoCopy = mount.GetOptions().Contains("nocopy") } : null!,
        };
    }

    /// <summary>Deletes everything; the containers must be gone.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_networkContainer is { IsCompletedSuccessfully: true })
        {
            await DeleteContainerAsync(connection, await _networkContainer.ConfigureAwait(false)).ConfigureAwait(false);
        }

        foreach (var source in _volumes.Keys)
        {
            await DeleteAsync(() => connection.Client.Volumes.RemoveAsync(GetVolumeName(source), force: true)).ConfigureAwait(false);
        }

        if (_network is { IsCompletedSuccessfully: true })
        {
            await DeleteAsync(async () => await connection.Client.Networks.DeleteNetworkAsync(await _network.ConfigureAwait(false)).ConfigureAwait(false)).ConfigureAwait(false);
        }
    }

    private string GetVolumeName(string source) => $"{_name}-{source}";

    private static async Task DeleteAsync(Func<Task> delete)
    {
        try
        {
            await delete().ConfigureAwait(false);
        }
        catch (DockerApiException e) when (e.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Conflict)
        {
            // It was deleted, or is being deleted.
        }
    }

    private async Task<string> CreateNetworkContainerAsync(ProcessLaunch launch)
    {
        var ports = launch.Container!.Ports.Concat(launch.Container.PeersByPort.Keys.Select(port => new PublishedPort(port, port))).Select(ContainerParameters.ToEnginePort).Distinct().ToList();
        var network = await GetNetworkAsync().ConfigureAwait(false);
        var name = ContainerParameters.CreateName($"{topology}-network");
        var response = await connection.Client.Containers.CreateContainerAsync(new CreateContainerParameters
        {
            Name = name,
            Image = launch.Container.Spec.Image,
            Entrypoint = ["sleep", "2147483647"],
            Labels = connection.GetLabels(name),
            ExposedPorts = ports.ToDictionary(port => port, static _ => default(EmptyStruct)),
            HostConfig = new HostConfig
            {
                NetworkMode = network,
                UsernsMode = connection.UserNamespace!,
                PortBindings = ports.ToDictionary(
                    port => port, _ => (IList<PortBinding>)[ContainerParameters.CreateDynamicPortBinding(connection, launch.Container)]),
            },
        }).ConfigureAwait(false);
        try
        {
            _ = await connection.Client.Containers.StartContainerAsync(response.ID, new ContainerStartParameters()).ConfigureAwait(false);
            return response.ID;
        }
        catch (Exception e) when (EngineError.IsEngineError(e))
        {
            await DeleteContainerAsync(connection, response.ID).ConfigureAwait(false);
            var description = EngineError.Describe(e);
            var hint = description.Contains("sleep", StringComparison.Ordinal)
                ? $" The image '{launch.Container.Spec.Image}' has no program sleep. Set {nameof(ContainerSpec)}.{nameof(ContainerSpec.Ports)}, and it is not needed."
                : LaunchErrors.GetAddressHint(description);
            throw new ProcessLaunchException($"The container that holds the network of topology '{topology}' could not be started: {description}.{hint}", e);
        }
    }

    private async Task<string> CreateNetworkAsync(IReadOnlyList<IPAMConfig> addresses)
    {
        try
        {
            var parameters = new NetworksCreateParameters
            {
                Name = _name,
                Driver = "bridge",
                Labels = connection.GetLabels(_name),
                EnableIPv6 = addresses.Any(config => config.Subnet?.Contains(':', StringComparison.Ordinal) == true),
                IPAM = addresses.Count == 0 ? null! : new IPAM { Config = [.. addresses] },
            };
            _ = await connection.Client.Networks.CreateNetworkAsync(parameters).ConfigureAwait(false);
            return _name;
        }
        catch (Exception e) when (EngineError.IsEngineError(e))
        {
            var reason = EngineError.Describe(e);
            var hint = reason.Contains("address pool", StringComparison.OrdinalIgnoreCase)
                ? " Docker has addresses for about 30 networks, and each such topology takes one. Delete unused ones with "
                    + "'docker network prune', run fewer test projects at once, or widen default-address-pools in its daemon.json."
                : "";
            throw new ProcessLaunchException($"The engine did not create a network for topology '{topology}': {reason}.{hint}", e);
        }
    }
}
