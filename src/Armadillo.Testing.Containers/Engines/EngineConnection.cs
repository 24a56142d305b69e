using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.Native;
using Docker.DotNet;
using Docker.DotNet.Models;

namespace Armadillo.Testing.Containers.Engines;

/// <summary>A connection to an engine, and what is known about it.</summary>
/// <param name="client">The connected client.</param>
/// <param name="address">Where the engine listens.</param>
/// <param name="version">What the engine has said about itself.</param>
/// <param name="information">What it has said about its set-up.</param>
/// <param name="hostAccess">Set when the engine has also started the container in which these tests run.</param>
/// <param name="labels">The labels of everything that this test host creates, so that it can be found again.</param>
internal sealed class EngineConnection(
    DockerClient client, EngineAddress address, VersionResponse version, SystemInfoResponse information, HostAccess? hostAccess,
        IDictionary<string, string> labels)
{
    private ImmutableList<string> _hiddenPaths = [];
    private IPAddress? _address;

    internal DockerClient Client { get; } = client;

    internal EngineAddress Address { get; } = address;

    internal VersionResponse Version { get; } = version;

    /// <summary>The label that only this connection uses, as <c>name=value</c> for filters.</summary>
    internal string ConnectionLabel => $"{HostLabels.Connection}={labels[HostLabels.Connection]}";

    /// <summary>Whether something could not be deleted.</summary>
    internal bool HasUndeletedResources { get; set; }

    /// <summary>Whether containers wait for the next test host.</summary>
    internal bool HasWarmContainers { get; set; }

    /// <summary>The host name or address at which published ports can be reached from here.</summary>
    internal string PublishedHost { get; } = hostAccess?.Host ?? GetHost(address.Endpoint, IsDesktop(version, information));

    /// <summary>The address of an engine on another machine, where others can reach its published ports too; otherwise null.</summary>
    internal IPAddress? RemoteAddress => _address is null || IPAddress.IsLoopback(_address) ? null : _address;

    /// <summary>Whether SELinux separates containers from the files of this machine.</summary>
    internal bool UsesSelinux { get; } = HasSecurityOption(information, "selinux");

    /// <summary>
    /// The user namespace of containers; null for the engine's default. With <c>userns-remap</c>, Docker refuses the host's network and
    /// processes in any other than the host's, and mounted files would have another owner.
    /// </summary>
    internal string? UserNamespace { get; } = HasSecurityOption(information, "userns") ? "host" : null;

    /// <summary>Whether it is Podman.</summary>
    internal bool IsPodman { get; } = version.Components?.Any(component => component.Name?.Contains("Podman", StringComparison.OrdinalIgnoreCase) == true) == true;

    /// <summary>Whether it runs without root, so that numbers of users differ inside and outside of containers.</summary>
    /// <remarks>Podman does not say so, but its socket then belongs to its user.</remarks>
    internal bool IsRootless => HasSecurityOption(information, "rootless")
        || (IsPodman && HostPlatform.IsLinux && Address.Endpoint.Scheme == "unix" && FileOwner.Find(Address.Endpoint.LocalPath) is > 0);

    /// <summary>Whether containers run as processes of this machine and see its files: not in a virtual machine, on another computer or beside the container of these tests.</summary>
    internal bool IsOnThisMachine { get; } = HostPlatform.IsLinux && hostAccess is null && address.Endpoint.Scheme == "unix"
        && version.KernelVersion == File.ReadAllText("/proc/sys/kernel/osrelease").Trim()
        && !IsDesktop(version, information);

    /// <summary>The memory of the engine's machine in bytes; null if that is this machine, or the engine does not say.</summary>
    internal long? SeparateMemory => IsOnThisMachine || hostAccess is not null || information.MemTotal <= 0 ? null : information.MemTotal;

    /// <summary>Whether the engine is reached without a network, so that it copies files quickly.</summary>
    internal bool IsNearby { get; set; } = address.Endpoint.Scheme is "unix" or "npipe"
        || (address.Endpoint.IsLoopback && IsDesktop(version, information));

    /// <summary>Whether the engine runs Windows containers.</summary>
    internal bool RunsWindowsContainers { get; } = string.Equals(information.OSType, "windows", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether the engine has refused a <see cref="ContainerSpec.PreferredOpenFiles"/>.</summary>
    internal bool RefusesOpenFiles { get; set; }

    /// <summary>Whether the host's network of its containers is that of this machine. That of Docker without root is a network of its own.</summary>
    internal bool HasNetworkOfThisMachine => SharesProcesses;

    /// <summary>
    /// Whether containers join the processes of this machine. Docker without root cannot show them. Those of another machine are of no use,
    /// and Docker Desktop with Enhanced Container Isolation refuses to share them.
    /// </summary>
    internal bool SharesProcesses => IsOnThisMachine && (!IsRootless || IsPodman);

    /// <summary>Looks up the address of the <see cref="PublishedHost"/>.</summary>
    internal async Task ResolveHostAsync()
    {
        try
        {
            var addresses = hostAccess is null ? await Dns.GetHostAddressesAsync(PublishedHost.Trim('[', ']')).ConfigureAwait(false) : [];
            _address = addresses.OrderBy(found => found.AddressFamily != AddressFamily.InterNetwork).FirstOrDefault();
        }
        catch (SocketException)
        {
            // Only ssh knows this name. No published port can be reached by it, but containers without ports work.
        }
    }

    /// <summary>Returns the address on which the engine publishes the ports of a container. Empty for all addresses.</summary>
    internal string GetPublishingAddress(ContainerLaunch container) => hostAccess?.PublishingAddress
        ?? (container.MayBeExposed && PublishedHost != "127.0.0.1" ? "" : $"{_address ?? IPAddress.Loopback}");

    /// <summary>Returns the labels for a container, network or volume of this test host, so that it can be found again.</summary>
    internal IDictionary<string, string> GetLabels(string name) => HostLabels.AddName(labels, name);

    /// <summary>Whether a container can mount a path of this machine. If not, its files are copied.</summary>
    internal bool Sees(string path) => IsOnThisMachine && !_hiddenPaths.Any(hidden => path == hidden || path.StartsWith(hidden.TrimEnd('/') + "/", StringComparison.Ordinal));

    /// <summary>
    /// Remembers a path that exists here and that the engine has not found: these tests run in a container that shares the engine's socket but not all
    /// directories.
    /// </summary>
    /// <param name="error">What the engine has said.</param>
    /// <param name="mountedPaths">The paths that it was asked to mount.</param>
    /// <returns>Whether the error is about such a path.</returns>
    internal bool TryHide(string error, IEnumerable<string> mountedPaths)
    {
        if (!error.Contains("does not exist", StringComparison.OrdinalIgnoreCase) && !error.Contains("no such file", StringComparison.OrdinalIgnoreCase))
        {
            return false;
        }

        var path = mountedPaths.Where(path => Sees(path) && error.Contains(path, StringComparison.Ordinal) && Path.Exists(path)).MaxBy(path => path.Length);
        _hiddenPaths = path is null ? _hiddenPaths : _hiddenPaths.Add(path);
        return path is not null;
    }

    /// <summary>
    /// Under WSL, these products have the kernel of the tests, but a network of their own (rancher-sandbox/rancher-desktop#7378). Some
    /// Linux distributions have "Desktop" in their name too.
    /// </summary>
    internal static bool IsDesktopSystem(string? operatingSystem) =>
        operatingSystem?.Contains("Rancher Desktop", StringComparison.OrdinalIgnoreCase) is true
        || operatingSystem?.Contains("Docker Desktop", StringComparison.OrdinalIgnoreCase) is true;

    private static bool IsDesktop(VersionResponse version, SystemInfoResponse information) =>
        version.Platform?.Name?.Contains("Desktop", StringComparison.OrdinalIgnoreCase) is true
        || IsDesktopSystem(information.OperatingSystem);

    /// <summary>A desktop product publishes on this machine, where more than 127.0.0.1 would open the firewall's dialog.</summary>
    private static string GetHost(Uri endpoint, bool isDesktop) => endpoint.Scheme switch
    {
        "tcp" or "http" or "https" when isDesktop && endpoint.Host == "localhost" => "127.0.0.1",
        "tcp" or "http" or "https" or "ssh" => endpoint.Host,
        _ => "127.0.0.1",
    };

    private static bool HasSecurityOption(SystemInfoResponse information, string name) =>
        information.SecurityOptions?.Any(option => option.Split(',').Contains($"name={name}")) == true;
}
