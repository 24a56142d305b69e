using System.Collections.Concurrent;
using System.Net;
using System.Runtime.Versioning;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Containers.Engines;

/// <summary>Lets the guardian of the servers delete what is left in an engine when this process has ended.</summary>
/// <param name="launcher">Has the guardian.</param>
/// <param name="engine">Where the engine listens.</param>
/// <param name="pathPrefix">What the paths of requests begin with, for example <c>/v1.44</c>.</param>
[SupportedOSPlatform("linux")]
internal sealed class ContainerGuard(LinuxProcessLauncher launcher, EndPoint engine, string pathPrefix)
{
    private readonly ConcurrentBag<string> _labels = [];

    internal Task<ProcessIdentity> GetGuardianAsync() => launcher.GetGuardianAsync();

    /// <summary>Lets the guardian delete everything with the label.</summary>
    internal Task AddAsync(string label)
    {
        _labels.Add(label);
        return launcher.GuardContainersAsync(engine, label, pathPrefix);
    }

    /// <summary>Tells the guardian that nothing is left.</summary>
    /// <param name="keptLabel">The label of what is left after all; null for none.</param>
    internal Task ReleaseAsync(string? keptLabel) =>
        Task.WhenAll(_labels.Where(label => label != keptLabel).Select(launcher.StopGuardingContainersAsync));
}
