using System.Diagnostics.CodeAnalysis;

namespace Armadillo.Testing;

/// <summary>
/// Injects faults into instances and the links between them. Each method returns a handle; dispose it to heal the fault. With an adapter,
/// remaining faults are healed after the test.
/// </summary>
/// <remarks>
/// Link faults require <see cref="TopologySpec.AllowLinkFaults"/>. The members of this interface affect connections between instances and
/// require Linux; <see cref="ConnectionFaultExtensions"/> also affects the connections of tests. A link leads from the instance that opens
/// connections to the one that accepts them, and a fault affects both directions of existing and new connections. A blocked link loses
/// nothing: connections appear to succeed, and up to about 4 MiB per direction and connection is held until the test heals the fault, as is
/// the closing of a connection. Faults on the same link combine, and delays add up. A link fault also applies after an instance restarts.
/// Traffic that bypasses a link causes an <see cref="IneffectiveFaultException"/>.
/// </remarks>
[SuppressMessage("Naming", "CA1716", Justification = "The field says from and to for the direction of a link; nothing else is as clear.")]
[ExclusiveAccess]
public interface IFaults
{
    /// <summary>The active faults, oldest first.</summary>
    IReadOnlyList<Fault> Active { get; }

    /// <summary>
    /// Kills an instance with SIGKILL and waits until it has exited. The exit does not count as a crash. Healing the fault restarts the
    /// instance with the same port and data.
    /// </summary>
    /// <exception cref="InstanceStateException">No process is running.</exception>
    Task<Fault> KillAsync(Instance instance, CancellationToken cancellationToken = default);

    /// <summary>
    /// Suspends an instance with SIGSTOP. The instance keeps its port and connections, but does not respond. Healing the fault resumes the
    /// instance.
    /// </summary>
    /// <exception cref="InstanceStateException">The instance is not running.</exception>
    Task<Fault> SuspendAsync(Instance instance, CancellationToken cancellationToken = default);

    /// <summary>Cuts every link between the instances of two sides, both ways. Instances that are on neither side keep all their links.</summary>
    /// <param name="one">One side, at least one instance.</param>
    /// <param name="other">The other side, at least one instance, none of which is on the first.</param>
    /// <param name="cancellationToken">Cancels the call before a link is cut.</param>
    /// <exception cref="ArgumentException">A side is empty, an instance is on both sides, or belongs to another topology.</exception>
    /// <exception cref="TestSkippedException">An instance is external.</exception>
    /// <exception cref="InvalidOperationException">The topology was started without link faults, or has stopped.</exception>
    Task<Fault> PartitionAsync(IEnumerable<Instance> one, IEnumerable<Instance> other, CancellationToken cancellationToken = default);

    /// <summary>Cuts every link between an instance and all others, both ways.</summary>
    /// <remarks>Instances that are added later still reach the isolated one.</remarks>
    /// <param name="instance">The instance.</param>
    /// <param name="cancellationToken">Cancels the call before a link is cut.</param>
    /// <exception cref="ArgumentException">The instance is the only one, or belongs to another topology.</exception>
    /// <exception cref="TestSkippedException">An instance is external.</exception>
    /// <exception cref="InvalidOperationException">The topology was started without link faults, or has stopped.</exception>
    Task<Fault> IsolateAsync(Instance instance, CancellationToken cancellationToken = default);

    /// <summary>Cuts one link: an instance can no longer reach another, which can still reach it.</summary>
    /// <param name="from">The instance that opens the connections.</param>
    /// <param name="to">The instance that accepts the connections.</param>
    /// <param name="cancellationToken">Cancels the call before a link is cut.</param>
    /// <exception cref="ArgumentException">Both are the same, or one belongs to another topology.</exception>
    /// <exception cref="TestSkippedException">An instance is external.</exception>
    /// <exception cref="InvalidOperationException">The topology was started without link faults, or has stopped.</exception>
    Task<Fault> BlockAsync(Instance from, Instance to, CancellationToken cancellationToken = default);

    /// <summary>
    /// Delays all data on one link in both directions, so a request and its response take twice the delay. The order is preserved, and so
    /// is the throughput for up to about 4 MiB in transit per direction and connection.
    /// </summary>
    /// <param name="from">The instance that opens the connections.</param>
    /// <param name="to">The instance that accepts the connections.</param>
    /// <param name="delay">The delay, greater than zero and at most one hour.</param>
    /// <param name="cancellationToken">Cancels the call before a link is delayed.</param>
    /// <exception cref="ArgumentOutOfRangeException">The delay is out of its range.</exception>
    /// <exception cref="ArgumentException">Both are the same, or one belongs to another topology.</exception>
    /// <exception cref="TestSkippedException">An instance is external.</exception>
    /// <exception cref="InvalidOperationException">The topology was started without link faults, or has stopped.</exception>
    Task<Fault> DelayAsync(Instance from, Instance to, TimeSpan delay, CancellationToken cancellationToken = default);
}
