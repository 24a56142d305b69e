using Docker.DotNet.Models;

namespace Armadillo.Testing.Containers.Compose;

/// <summary>What the services of a project share.</summary>
/// <param name="Reader">Reads the values.</param>
/// <param name="Files">The secrets and configs.</param>
/// <param name="Volumes">The volumes, by name: the directory that one stands for, or an empty text.</param>
/// <param name="VolumeDrivers">The drivers of the volumes that need one.</param>
/// <param name="Networks">The networks, by name, each with the addresses that it asks for.</param>
/// <param name="KeepPorts">Whether published ports stay as they are.</param>
internal sealed record ComposeScope(
    ComposeReader Reader,
    ComposeFiles Files,
    IReadOnlyDictionary<string, string> Volumes,
    IReadOnlyDictionary<string, Driver> VolumeDrivers,
    IReadOnlyDictionary<string, IReadOnlyList<IPAMConfig>> Networks,
    bool KeepPorts)
{
    /// <summary>The profiles that are enabled.</summary>
    public required IReadOnlyList<string> Profiles { get; init; }
}
