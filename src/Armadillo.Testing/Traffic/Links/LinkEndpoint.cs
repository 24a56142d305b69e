using System.Net;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Network;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Links;

/// <summary>One end of links: an instance with its current process.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Targets">Where others reach it.</param>
/// <param name="GetProcess">Its last process, when there was one.</param>
/// <param name="IsLaunching">Whether it may have a process that is not known yet.</param>
internal sealed record LinkEndpoint(
    string Name, IReadOnlyList<LinkTarget> Targets, Func<ProcessIdentity?> GetProcess, Func<bool> IsLaunching);

/// <summary>A port on which a link listens.</summary>
/// <param name="Server">Name of the instance behind it.</param>
/// <param name="Port">The port of the link.</param>
/// <param name="Address">Where the instance listens.</param>
internal sealed record LinkTarget(string Server, int Port, IPEndPoint Address)
{
    /// <summary>Where the instance listens now.</summary>
    public IPEndPoint Address { get => Upstream?.Address ?? field; } = Address;

    /// <summary>The server if the library has not chosen its address, which may then change.</summary>
    public Upstream? Upstream { get; init; }

    /// <summary>Whether tests are given this port; otherwise other instances are.</summary>
    public bool IsForTests { get; init; }

    /// <summary>Whether its connections are read, for sweeps.</summary>
    public bool IsObserved { get; init; }

    /// <summary>What a kit says that the port speaks. Default: HTTP is tried.</summary>
    public IWireProtocol? Protocol { get; init; }

    /// <summary>For the connections that an <see cref="ITlsReader"/> reads. Default: none is decrypted.</summary>
    public LinkCertificates? Certificates { get; init; }
}

/// <summary>Who has opened a connection.</summary>
/// <param name="Name">Name of an instance, or a description of another caller.</param>
/// <param name="IsInstance">Whether it is an instance.</param>
internal sealed record LinkCaller(string Name, bool IsInstance = true)
{
    /// <summary>The test process, or another one that belongs to no instance.</summary>
    public static LinkCaller Tests { get; } = new("the tests", IsInstance: false);

    /// <summary>A process whose sockets this one may not read. It may belong to any instance.</summary>
    public static LinkCaller Hidden { get; } = new("a process of another user", IsInstance: false);

    /// <summary>
    /// The caller closed the connection before it was identified. It may have been any instance, so the faults of all of them apply.
    /// Other processes lose nothing by that, since they no longer wait for a response.
    /// </summary>
    public static LinkCaller Disconnected { get; } = new("a caller that has disconnected", IsInstance: false);
}
