using System.ComponentModel;
using System.Net.Sockets;
using Armadillo.Testing.Diagnostics;

namespace Armadillo.Testing.Kits;

/// <summary>Everything that a condition can examine.</summary>
public sealed class ConditionContext
{
    internal ConditionContext(
        IInstanceInfo? target, IReadOnlyList<IInstanceInfo> instances, HttpClient http, TimeProvider time, Action requestCheck)
    {
        OptionalTarget = target;
        Instances = instances;
        Http = http;
        TimeProvider = time;
        RequestCheck = requestCheck;
    }

    /// <summary>The instance that is waited for.</summary>
    /// <exception cref="InvalidOperationException">The wait is for a topology or gate as a whole.</exception>
    public IInstanceInfo Target => OptionalTarget
        ?? throw new InvalidOperationException("This condition checks one instance, but was used for a topology as a whole. Use it as the readiness of an instance.");

    /// <summary>All instances of the topology, in the order of the spec.</summary>
    public IReadOnlyList<IInstanceInfo> Instances { get; }

    /// <summary>HTTP client without redirects, cookies and proxy.</summary>
    public HttpClient Http { get; }

    /// <summary>The clock.</summary>
    public TimeProvider TimeProvider { get; }

    /// <summary>Requests the next check at once.</summary>
    public Action RequestCheck { get; }

    /// <summary>Factor for the timeouts of conditions.</summary>
    internal double TimeoutMultiplier { get; init; } = 1;

    private IInstanceInfo? OptionalTarget { get; }

    /// <summary>Returns a context for a part of a combination.</summary>
    internal ConditionContext CreateForPart(Action requestPartCheck) => new(OptionalTarget, Instances, Http, TimeProvider, () =>
    {
        requestPartCheck();
        RequestCheck();
    })
    {
        TimeoutMultiplier = TimeoutMultiplier,
    };
}

/// <summary>An instance, as conditions see it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IInstanceInfo
{
    /// <summary>The name of the instance.</summary>
    string Name { get; }

    /// <summary>The role of the instance.</summary>
    string Role { get; }

    /// <summary>The address on which the instance listens, or <see langword="null"/> when it has no port.</summary>
    Uri? Endpoint { get; }

    /// <summary>The address at which other instances reach the instance; the same as <see cref="Endpoint"/> without link faults.</summary>
    Uri? PeerEndpoint { get; }

    /// <summary>The instance's log.</summary>
    InstanceLog Log { get; }

    /// <summary>The instance's directories.</summary>
    InstanceDirectories Directories { get; }

    /// <summary>Returns the number of one of its named ports.</summary>
    internal int GetPort(string name) => throw new InvalidOperationException($"{Name} has no port named '{name}'.");

    /// <summary>The port where it listens in its container; that of <see cref="Endpoint"/> for a process.</summary>
    internal int? ContainerPort => Endpoint?.Port;

    /// <summary>Whether <see cref="Endpoint"/> is a TCP port.</summary>
    internal bool HasTcpPort => Endpoint is not null;

    /// <summary>Whether the server itself accepted a connection to its port, not a proxy in front of its container.</summary>
    internal ValueTask<bool> HasAcceptedAsync(Socket connection, CancellationToken cancellationToken) => ValueTask.FromResult(true);

    /// <summary>Runs a command where the server runs; <see langword="null"/> when that is this machine.</summary>
    internal Task<CommandResult>? RunInContainerAsync(IReadOnlyList<string> command, string? sharedDirectory, CancellationToken cancellationToken) => null;
}
