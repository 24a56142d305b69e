using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Plans;

/// <summary>Plans the container of an instance.</summary>
internal static class ContainerPlanner
{
    /// <summary>Whether the container runs on the host's network.</summary>
    /// <param name="spec">The container.</param>
    /// <param name="hasHostNetwork">Whether the engine offers the network of this machine.</param>
    internal static bool IsOnHostNetwork(ContainerSpec spec, bool hasHostNetwork) =>
        spec.Network == ContainerNetwork.Host || (spec.Network == ContainerNetwork.Automatic && spec.Ports.Count == 0 && hasHostNetwork);

    /// <summary>Gives a container paths of its own.</summary>
    internal static ContainerPaths CreatePaths(ContainerSpec spec, string directory) => new(
        directory,
        spec.Mounts.Where(mount => mount.Target == mount.Source).Select(mount => mount.Source).Where(Path.IsPathFullyQualified));

    /// <summary>Adds the container to the plan of an instance that has one.</summary>
    internal static InstancePlan AddContainer(InstancePlan plan, IReadOnlyList<InstanceAllocation> instances, string directory)
    {
        if (plan.Spec.Container is not { } spec)
        {
            return plan;
        }

        var paths = plan.Allocation.Paths;
        var needsDirectory = plan.Spec.Prepare is not null
            || plan.Arguments.Concat(plan.Environment.Values).Concat(plan.LogFilePatterns).Append(plan.Spec.WorkingDirectory ?? "")
                .Any(text => paths.MapText(text).Contains(paths.Map(directory), StringComparison.Ordinal));
        return plan with
        {
            Container = new ContainerLaunch
            {
                Spec = spec,
                Ports = [.. plan.Allocation.Ports.Select(port => new PublishedPort(port.Value, spec.Ports.TryGetValue(port.Key, out var containerPort) ? containerPort : port.Value, IsUdp(port.Key)))],
                SharedDirectory = needsDirectory ? directory : null,
                Paths = paths,
                MayBeExposed = plan.Allocation.MayBeExposed,
                HasCredentials = plan.Access.ContainsKey("tokenFile")
                    || SecretSources.FindInNamedValues(plan.Access).Any(secret => secret.Length > 0),

                // A link recognizes the instance that opens a connection only when it may read the file descriptors of its process.
                RunsAsHostUser = needsDirectory
                    || (instances.Count > 1 && plan.Allocation.HasPeerLinks),
                WorkingDirectory = needsDirectory ? plan.WorkingDirectory : plan.Spec.WorkingDirectory,

                PeersByPort = instances.Where(other => other.Name != plan.Spec.Name)
                    .SelectMany(other => other.Ports.Concat(other.PeerPorts).Select(port => (Peer: new PeerInstance(other.Name, other.IsInContainer, other.FixedPorts.Contains(port.Value)), port.Value)))
                    .DistinctBy(port => port.Value).ToDictionary(port => port.Value, port => port.Peer),
            },
        };
    }

    /// <summary>Whether a port with this name is one of UDP, which has numbers of its own.</summary>
    internal static bool IsUdp(string portName) => portName.EndsWith("/udp", StringComparison.Ordinal);

    /// <summary>Returns a command that starts the same container by hand.</summary>
    /// <param name="plan">The plan.</param>
    /// <param name="assignments">The environment, each variable as <c>NAME=value</c> with the value quoted.</param>
    internal static string BuildCommandLine(InstancePlan plan, IReadOnlyList<string> assignments)
    {
        var container = plan.Container!;
        var isPublished = container.Spec.Network == ContainerNetwork.Topology || container.Spec.Ports.Count > 0;
        IEnumerable<string> network = isPublished
            ? container.Ports.Select(port => string.Create(CultureInfo.InvariantCulture, $"-p 127.0.0.1:{port.HostPort}:{port.ContainerPort}{(port.IsUdp ? "/udp" : "")}"))
            : ["--network host"];
        var paths = container.Paths;
        IEnumerable<string> words =
        [
            "docker run --rm",
            .. network,
            .. container.SharedDirectory is { } directory
                ? [$"-v {ShellText.Quote(directory)}:{ShellText.Quote(paths.Map(directory))}"]
                : Array.Empty<string>(),
            .. container.WorkingDirectory is { } workingDirectory
                ? [$"-w {ShellText.Quote(paths.Map(workingDirectory))}"]
                : Array.Empty<string>(),
            .. GetOptions(container, plan.Spec.Limits),
            .. container.Spec.Settings?.CommandLineOptions ?? [],
            .. assignments.Select(assignment => $"-e {paths.MapText(assignment)}"),
            .. plan.Program.Length > 0 ? [$"--entrypoint {ShellText.Quote(paths.Map(plan.Program))}"] : Array.Empty<string>(),
            .. plan.Arguments.Select(paths.MapText).Prepend(container.Spec.Image).Select(ShellText.Quote),
        ];
        return string.Join(' ', words);
    }

    private static IEnumerable<string> GetOptions(ContainerLaunch container, ProcessLimits limits)
    {
        var spec = container.Spec;
        foreach (var mount in spec.Mounts.Select(container.Paths.Map))
        {
            var suffix = string.Concat(mount.GetOptions().Select((option, index) => (index == 0 ? ":" : ",") + option));
            yield return $"-v {ShellText.Quote($"{mount.Source}:{mount.Target}{suffix}")}";
        }

        if (spec.User is { } user)
        {
            yield return $"--user {ShellText.Quote(user)}";
        }
        else if (container.RunsAsHostUser && HostPlatform.IsPosix
            && (container.SharedDirectory is not null || Posix.GetEffectiveUserId() != 0))
        {
            yield return "--user $(id -u):$(id -g)";
        }

        (string Name, object? Value)[] options =
        [
            ("memory", spec.MemoryBytes), ("memory-swap", spec.MemoryBytes), ("cpus", spec.Processors), ("pids-limit", spec.MaxProcesses), ("shm-size", spec.SharedMemoryBytes),
            .. spec.Capabilities.Select(capability => ("cap-add", (object?)capability)),
            .. spec.InMemoryDirectories.Select(directory => ("tmpfs", (object?)ShellText.Quote(directory))),
            ("ulimit core", limits.CoreBytes), ("ulimit nofile", limits.OpenFiles),
        ];
        foreach (var (name, value) in options.Where(option => option.Value is not null))
        {
            yield return string.Create(CultureInfo.InvariantCulture, $"--{name}{(name.Contains(' ', StringComparison.Ordinal) ? "=" : " ")}{(value is long.MaxValue ? -1 : value)}");
        }
    }
}
