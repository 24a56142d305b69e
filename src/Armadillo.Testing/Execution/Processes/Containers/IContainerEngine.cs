namespace Armadillo.Testing.Processes;

/// <summary>Docker or Podman. The package Armadillo.Testing.Containers implements it.</summary>
internal interface IContainerEngine
{
    /// <summary>Makes the images of containers available.</summary>
    /// <param name="containers">The specs of the containers that will be launched.</param>
    /// <param name="report">Gets the progress, a line at a time.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="ProcessLaunchException">The engine cannot be reached, or an image is not available.</exception>
    Task EnsureImagesAsync(IReadOnlyList<ContainerSpec> containers, Action<string> report, CancellationToken cancellationToken);

    /// <summary>Whether containers on the host's network share the network of this machine. Never throws: the start reports a missing engine.</summary>
    Task<bool> IsHostNetworkLocalAsync();

    /// <summary>Returns what the engine's machine offers.</summary>
    /// <exception cref="ProcessLaunchException">The engine cannot be reached.</exception>
    Task<EngineMachine> DescribeMachineAsync();

    /// <summary>Returns the id of an image, which changes with its content; <see langword="null"/> when the engine does not have it yet.</summary>
    Task<string?> GetImageIdAsync(string image);

    /// <summary>Whether containers can outlive this process: no part of their network is in it, and the guardian can delete them.</summary>
    /// <exception cref="ProcessLaunchException">The engine cannot be reached.</exception>
    Task<bool> CanKeepContainersAsync();

    /// <summary>Creates a launcher for one topology.</summary>
    /// <param name="topology">Name of the topology.</param>
    /// <param name="running">Containers that another process has left running. The launcher hands them out. Default: none.</param>
    /// <exception cref="ProcessLaunchException">The engine cannot be reached.</exception>
    Task<IContainerLauncher> CreateLauncherAsync(string topology, WarmContainers? running = null);
}

/// <summary>The machine on which an engine runs its containers.</summary>
/// <param name="Address">The address of the engine.</param>
/// <param name="Memory">Its memory in bytes; null if it is this machine, or the engine does not say.</param>
/// <param name="HasHostNetwork">Whether containers on its host network share the network of this machine.</param>
internal sealed record EngineMachine(Uri Address, long? Memory, bool HasHostNetwork);

/// <summary>Starts the containers of one topology. Disposing it deletes them.</summary>
internal interface IContainerLauncher : IProcessLauncher
{
    /// <summary>Lets go of the containers, which keep running until their guardian ends.</summary>
    WarmContainers Detach();
}

/// <summary>Containers that their guardian keeps for the next host.</summary>
/// <param name="Label">What distinguishes them in the engine, as <c>name=value</c>.</param>
/// <param name="Ids">Their ids, by the names of their instances.</param>
/// <param name="ResourceName">How the names of their network and volumes begin.</param>
/// <param name="HasNetwork">Whether they have a network of their own.</param>
/// <param name="Volumes">The names of their volumes in the spec.</param>
internal sealed record WarmContainers(
    string Label, IReadOnlyDictionary<string, string> Ids, string ResourceName, bool HasNetwork, IReadOnlyCollection<string> Volumes);

/// <summary>Finds the package that runs containers, so that a spec with an image is all that a test project needs.</summary>
internal static class ContainerEngines
{
    private static readonly string Package = typeof(ContainerEngines).Assembly.GetName().Name + ".Containers";

    /// <exception cref="ProcessLaunchException">The package is not referenced.</exception>
    internal static IContainerEngine Create(IServiceProvider services)
    {
        var type = Type.GetType($"{Package}.ContainerEngine, {Package}")
            ?? throw new ProcessLaunchException($"Containers need the package {Package}. Add it to the test project: dotnet add package {Package}");
        return (IContainerEngine)Activator.CreateInstance(type, services)!;
    }
}
