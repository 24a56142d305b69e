using Docker.DotNet.Models;

namespace Armadillo.Testing.Containers.Engines;

/// <summary>What a compose file says about a container and no other spec can say.</summary>
internal sealed record EngineSettings : ContainerSettings
{
    private IReadOnlyList<(string Option, Action<CreateContainerParameters, Func<string, string>> Apply)> Settings { get; init; } = [];

    /// <summary>
    /// Network of the container when it is not one that <see cref="ContainerNetwork"/> names: <c>none</c>, <c>service:NAME</c> or
    /// <c>container:NAME</c>.
    /// </summary>
    internal string? NetworkMode { get; init; }

    /// <summary>The addresses of the topology's network; empty when the engine chooses them.</summary>
    internal IReadOnlyList<IPAMConfig> Addresses { get; init; } = [];

    /// <summary>Its own address in that network; <see langword="null"/> for any.</summary>
    internal string? Address { get; init; }

    /// <summary>The same for IPv6.</summary>
    internal string? AddressV6 { get; init; }

    /// <summary>Containers that do not belong to the topology, each with the name by which this one reaches it.</summary>
    internal IReadOnlyList<(string Container, string Alias)> ExternalLinks { get; init; } = [];

    /// <summary>The drivers of volumes that the engine does not keep in its own directory, by the names of the volumes.</summary>
    internal IReadOnlyDictionary<string, Driver> VolumeDrivers { get; init; } = new Dictionary<string, Driver>();

    /// <summary>Commands that run in the container right after its start.</summary>
    internal IReadOnlyList<ContainerExecCreateParameters> StartCommands { get; init; } = [];

    /// <summary>Commands that run in the container before it is asked to stop.</summary>
    internal IReadOnlyList<ContainerExecCreateParameters> StopCommands { get; init; } = [];

    /// <summary>Operating system and processor of the image, for example <c>linux/amd64</c>.</summary>
    internal string? Platform { get; init; }

    /// <summary>When the image is pulled; <see langword="null"/> for what the options say.</summary>
    internal ImagePullPolicy? Pull { get; init; }

    /// <summary>Whether a mounted path of this machine that does not exist is created as a directory.</summary>
    internal bool CreatesMountedDirectories { get; init; }

    /// <summary>The paths of this machine that a service could change, and whose mounts therefore get a copy.</summary>
    internal IReadOnlyList<string> CopiedPaths { get; init; } = [];

    /// <summary>Files that are written into the container, by their paths there.</summary>
    internal IReadOnlyDictionary<string, string> Files { get; init; } = new Dictionary<string, string>();

    public override IEnumerable<string> CommandLineOptions => Settings.Select(setting => setting.Option);

    /// <summary>Adds a setting.</summary>
    /// <param name="option">The same as an option of <c>docker run</c>.</param>
    /// <param name="apply">Sets it.</param>
    internal EngineSettings With(string option, Action<CreateContainerParameters> apply) => With(option, (parameters, _) => apply(parameters));

    /// <summary>Adds a setting that refers to another container, whose id the function returns for the name of its instance.</summary>
    internal EngineSettings With(string option, Action<CreateContainerParameters, Func<string, string>> apply) =>
        this with { Settings = [.. Settings, (option, apply)] };

    internal void Apply(CreateContainerParameters parameters, Func<string, string> getContainerId)
    {
        foreach (var (_, apply) in Settings)
        {
            apply(parameters, getContainerId);
        }
    }
}
