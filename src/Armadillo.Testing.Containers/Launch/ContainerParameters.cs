using System.Globalization;
using System.Runtime.InteropServices;
using Armadillo.Testing.Containers.Engines;
using Armadillo.Testing.Native;
using Docker.DotNet.Models;

namespace Armadillo.Testing.Containers.Launch;

/// <summary>Translates a launch into the engine's parameters.</summary>
internal static partial class ContainerParameters
{
    private const int MaxSubjectLength = 60;

    internal static CreateContainerParameters Create(ProcessLaunch launch, string topology, string networkMode, SharedResources sharedResources, EngineConnection connection)
    {
        var container = launch.Container!;
        var publishesPorts = networkMode is not ("host" or "none") && !networkMode.StartsWith("container:", StringComparison.Ordinal);
        var name = CreateName($"{topology}-{launch.Name}");
        var parameters = new CreateContainerParameters
        {
            Name = name,
            Image = container.Spec.Image,
            Entrypoint = launch.FileName.Length > 0 ? [container.Paths.Map(launch.FileName)] : null!,
            Cmd = launch.Arguments.Count > 0 ? [.. launch.Arguments.Select(container.Paths.MapText)] : null!,
            Env = [.. launch.Environment.Select(variable => $"{variable.Key}={container.Paths.MapText(variable.Value)}")],
            User = GetUser(container, connection)!,
            WorkingDir = container.WorkingDirectory is { } directory ? container.Paths.Map(directory) : null!,
            Labels = container.Spec.Labels.Concat(connection.GetLabels(name)).ToDictionary(),
            AttachStdout = true,
            AttachStderr = true,
            HostConfig = CreateHostConfig(launch, container, publishesPorts, networkMode, sharedResources, connection),
        };
        if (publishesPorts)
        {
            parameters.ExposedPorts = container.Ports.Select(ToEnginePort).Distinct().ToDictionary(port => port, static _ => default(EmptyStruct));
            var endpoint = new EndpointSettings { Aliases = [launch.Name, .. container.Spec.Aliases] };
            if (container.Spec.Settings is EngineSettings settings && (settings.Address ?? settings.AddressV6) is not null)
            {
                endpoint.IPAMConfig = new EndpointIPAMConfig { IPv4Address = settings.Address!, IPv6Address = settings.AddressV6! };
            }

            parameters.NetworkingConfig = new NetworkingConfig { EndpointsConfig = new Dictionary<string, EndpointSettings> { [networkMode] = endpoint } };
        }

        return parameters;
    }

    /// <summary>Creates a unique name that shows what the container or network belongs to.</summary>
    internal static string CreateName(string subject)
    {
        var safeSubject = string.Concat(subject.Select(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.' ? c : '-'));
        return $"armadillo-{safeSubject[..Math.Min(safeSubject.Length, MaxSubjectLength)]}-{Guid.NewGuid().ToString("N")[..8]}";
    }

    private static HostConfig CreateHostConfig(ProcessLaunch launch, ContainerLaunch container, bool publishesPorts, string networkMode, SharedResources sharedResources, EngineConnection connection) => new()
    {
        NetworkMode = networkMode,
        PortBindings = !publishesPorts ? null! : container.Ports.GroupBy(ToEnginePort).ToDictionary(
            ports => ports.Key,
            ports => (IList<PortBinding>)[.. ports.Select(port => connection.IsOnThisMachine
                ? new PortBinding { HostIP = "127.0.0.1", HostPort = FormatNumber(port.HostPort) }
                : CreateDynamicPortBinding(connection, container))]),
        Mounts =
        [
            .. GetMounts(container, connection)
                .Where(mount => !HasBindOptions(mount) && (SharedResources.IsVolume(mount) || connection.Sees(mount.Source)))
                .Select(sharedResources.CreateMount),
        ],
        Binds = [.. GetMounts(container, connection).Where(mount => HasBindOptions(mount) && connection.Sees(mount.Source)).Select(mount => $"{mount.Source}:{mount.Target}:{string.Join(',', mount.GetOptions())}")],
        UsernsMode = KeepsHostUser(container, connection) ? "keep-id" : connection.UserNamespace!,

        // Not process 1 of its container, so unhandled signals end it as usual, and its exit status is exact.
        PidMode = container.Spec.RunsAsInitProcess || !connection.SharesProcesses ? null! : "host",
        Init = container.Spec.RunsAsInitProcess || connection.SharesProcesses ? null : true,

        // The output is read as it is written; a second copy in the engine would slow the server down.
        LogConfig = new LogConfig { Type = "none" },
        Memory = container.Spec.MemoryBytes ?? 0,
        MemorySwap = container.Spec.MemoryBytes ?? 0,
        NanoCPUs = (long)((container.Spec.Processors ?? 0) * 1_000_000_000),
        PidsLimit = container.Spec.MaxProcesses,
        CapAdd = [.. container.Spec.Capabilities],
        Tmpfs = container.Spec.InMemoryDirectories.Select(directory => directory.Split(':', 2)).ToDictionary(parts => parts[0], parts => parts.ElementAtOrDefault(1) ?? ""),
        ShmSize = container.Spec.SharedMemoryBytes ?? 0,
        Ulimits = CreateLimits(launch),
    };

    /// <summary>With SELinux, a container only sees what has a label for it. Those of the spec's mounts are up to the spec.</summary>
    private static IEnumerable<ContainerMount> GetMounts(ContainerLaunch container, EngineConnection connection) =>
        (container.SharedDirectory is { } directory
            ? container.Spec.Mounts.Prepend(new ContainerMount(directory, directory) { Options = connection.UsesSelinux ? "z" : "" })
            : container.Spec.Mounts).Select(container.Paths.Map);

    /// <summary>Labels and propagation are only known to the engine's older way to mount.</summary>
    private static bool HasBindOptions(ContainerMount mount) => mount.Options.Length > 0 && !SharedResources.IsVolume(mount);

    private static List<Ulimit> CreateLimits(ProcessLaunch launch)
    {
        var limits = launch.Limits;
        if (limits.Nice is not null)
        {
            throw LaunchErrors.Create(launch, $"{nameof(ProcessLimits)}.{nameof(ProcessLimits.Nice)} is not possible in a container. Limit {nameof(ContainerSpec.Processors)} instead.");
        }

        return [.. CreateLimit("core", limits.CoreBytes), .. CreateLimit("nofile", limits.OpenFiles), .. CreateLimit("as", limits.AddressSpaceBytes)];

        static IEnumerable<Ulimit> CreateLimit(string name, long? value) =>
            value is { } limit ? [new Ulimit { Name = name, Soft = limit == long.MaxValue ? -1 : limit, Hard = limit == long.MaxValue ? -1 : limit }] : [];
    }

    /// <summary>The user of this machine, in a rootless engine: Podman can keep its number, and Docker shows it as root.</summary>
    private static bool KeepsHostUser(ContainerLaunch container, EngineConnection connection) =>
        connection is { IsRootless: true, IsPodman: true } && container.RunsAsHostUser && container.Spec.User is null && GetHostUser(connection) is not null;

    /// <returns>Null for the user of the image.</returns>
    private static string? GetUser(ContainerLaunch container, EngineConnection connection)
    {
        if (container.Spec.User is not null || !container.RunsAsHostUser)
        {
            return container.Spec.User;
        }

        // The user of an image cannot enter the private directory of root.
        var needsRoot = container.SharedDirectory is not null && HostPlatform.IsPosix && Posix.GetEffectiveUserId() == 0;
        return needsRoot ? "0:0" : GetHostUser(connection);
    }

    private static string? GetHostUser(EngineConnection connection) => !HostPlatform.IsPosix || Posix.GetEffectiveUserId() == 0 ? null
        : connection is { IsRootless: true, IsPodman: false } ? "0:0"
        : string.Create(CultureInfo.InvariantCulture, $"{Posix.GetEffectiveUserId()}:{GetEffectiveGroupId()}");

    [LibraryImport("libc", EntryPoint = "getegid")]
    private static partial uint GetEffectiveGroupId();

    /// <summary>A port of the container, as the engine names it.</summary>
    internal static string ToEnginePort(PublishedPort port) => FormatNumber(port.ContainerPort) + (port.IsUdp ? "/udp" : "/tcp");

    /// <summary>A port that the engine chooses, on an interface that can be reached from here.</summary>
    internal static PortBinding CreateDynamicPortBinding(EngineConnection connection, ContainerLaunch container) =>
        new() { HostIP = connection.GetPublishingAddress(container), HostPort = "" };

    private static string FormatNumber(int number) => number.ToString(CultureInfo.InvariantCulture);
}
