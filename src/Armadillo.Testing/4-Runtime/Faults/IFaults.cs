using System.Diagnostics.CodeAnalysis;

namespace Armadillo.Testing;

/// <summary>
/// Creates faults of instances and of the links between them. Every fault is a handle: disposing
/// it ends the fault. With the test adapter's assembly attribute, remaining faults end after the test.
/// </summary>
/// <remarks>
/// Faults of links need <see cref="TopologySpec.AllowLinkFaults"/>. The members here concern the connections between instances, and need
/// Linux; <see cref="ConnectionFaultExtensions"/> has the faults that the tests take part in. A link goes from the instance that opens
/// connections to the one that accepts them, and a fault of it concerns both directions of its connections, old and new. A blocked link
/// loses nothing: connections seem to succeed, and all that is sent, the end of a connection included, is held, up to about 4 MiB for each
/// direction of a connection, and delivered when the test ends the fault. Faults of the same link combine: it is blocked while one of them
/// blocks, and delays add up. A restarted instance is the same instance. Traffic between the instances that goes around their link causes
/// an <see cref="IneffectiveFaultException"/>.
/// </remarks>
[SuppressMessage("Naming", "CA1716", Justification = "The field says from and to for the direction of a link; nothing else is as clear.")]
[ExclusiveAccess]
public interface IFaults
{
    /// <summary>The active faults, oldest first.</summary>
    IReadOnlyList<Fault> Active { get; }

    /// <summary>Kills an instance with SIGKILL and waits until it has exited. This is not a crash. Ending the fault starts it again with the same port and data.</summary>
    /// <exception cref="InstanceStateException">No process runs.</exception>
    Task<Fault> KillAsync(Instance instance, CancellationToken cancellationToken = default);

    /// <summary>Suspends an instance with SIGSTOP: it keeps its port and connections, but does not answer. Ending the fault resumes it.</summary>
    /// <exception cref="InstanceStateException">It is not running.</exception>
    Task<Fault> SuspendAsync(Instance instance, CancellationToken cancellationToken = default);

    /// <summary>Cuts every link between the instances of two sides, both ways. Instances that are on neither side keep all their links.</summary>
    /// <param name="one">One side, at least one instance.</param>
    /// <param name="other">The other side, at least one instance, none of which is on the first.</param>
    /// <param name="cancellationToken">Cancels the call before a link is cut.</param>
    /// <exception cref="ArgumentException">A side is empty, an instance is on both sides, or belongs to another topology.</exception>
    /// <exception cref="TestSkippedException">An instance is external.</exception>
    /// <exception cref="InvalidOperationException">The topology was started without link faults, or runs no more.</exception>
    Task<Fault> PartitionAsync(IEnumerable<Instance> one, IEnumerable<Instance> other, CancellationToken cancellationToken = default);

    /// <summary>Cuts every link between an instance and all others, both ways.</summary>
    /// <param name="instance">The instance.</param>
    /// <param name="cancellationToken">Cancels the call before a link is cut.</param>
    /// <exception cref="ArgumentException">It is the only instance, or it belongs to another topology.</exception>
    /// <exception cref="TestSkippedException">An instance is external.</exception>
    /// <exception cref="InvalidOperationException">The topology was started without link faults, or runs no more.</exception>
    Task<Fault> IsolateAsync(Instance instance, CancellationToken cancellationToken = default);

    /// <summary>Cuts one link: an instance can no longer reach another, which can still reach it.</summary>
    /// <param name="from">The instance that opens the connections.</param>
    /// <param name="to">The instance that accepts them.</param>
    /// <param name="cancellationToken">Cancels the call before a link is cut.</param>
    /// <exception cref="ArgumentException">Both are the same, or one belongs to another topology.</exception>
    /// <exception cref="TestSkippedException">An instance is external.</exception>
    /// <exception cref="InvalidOperationException">The topology was started without link faults, or runs no more.</exception>
    Task<Fault> BlockAsync(Instance from, Instance to, CancellationToken cancellationToken = default);

    /// <summary>
    /// Delays all data on one link, in both directions: a request and its answer take twice the delay. The order stays the same, and the
    /// throughput as well, up to about 4 MiB in transit in each direction of a connection.
    /// </summary>
    /// <param name="from">The instance that opens the connections.</param>
    /// <param name="to">The instance that accepts them.</param>
    /// <param name="delay">More than zero, at most one hour.</param>
    /// <param name="cancellationToken">Cancels the call before a link is delayed.</param>
    /// <exception cref="ArgumentOutOfRangeException">The delay is out of its range.</exception>
    /// <exception cref="ArgumentException">Both are the same, or one belongs to another topology.</exception>
    /// <exception cref="TestSkippedException">An instance is external.</exception>
    /// <exception cref="InvalidOperationException">The topology was started without link faults, or runs no more.</exception>
    Task<Fault> DelayAsync(Instance from, Instance to, TimeSpan delay, CancellationToken cancellationToken = default);
}
