using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;

namespace Armadillo.Testing;

/// <summary>
/// Injects faults into instances and the links between them. Each method returns a handle; dispose it to heal the fault. With an adapter,
/// remaining faults are healed after the test.
/// </summary>
/// <remarks>
/// <para>
/// A test class that asks for this type gets servers with links, which the faults of connections need. Other code needs
/// <c>[AllowLinkFaults]</c> on the fixture, or <see cref="TopologySpec.AllowLinkFaults"/>.
/// </para>
/// <para>
/// The methods that take two instances or sides, and <see cref="IsolateAsync"/>, affect the links between instances and require Linux. A
/// link leads from the instance that opens connections to the one that accepts them, and a fault affects both directions of existing and
/// new connections. A blocked link loses nothing: connections appear to succeed, and up to about 4 MiB per direction and connection is held
/// until the test heals the fault, as is the closing of a connection. Faults on the same link combine, and delays add up. A link fault also
/// applies after an instance restarts. Traffic that bypasses a link causes an <see cref="IneffectiveFaultException"/>.
/// </para>
/// <para>
/// The methods that take a <see cref="ConnectionSelection"/> affect the connections to one server, from tests and from other instances, but
/// never this library's health checks and resets. A test fails if such a fault affects nothing; see <see cref="Fault.AllowNoEffect"/>.
/// Durations are limited to one hour.
/// </para>
/// <para>
/// Coming from Toxiproxy: <c>enabled: false</c> is <c>RefuseConnectionsAsync</c>, <c>reset_peer</c> is <c>ResetConnectionsAsync</c>,
/// <c>timeout</c> is <c>DropAsync</c>, <c>latency</c> is <c>DelayAsync</c>, <c>bandwidth</c> is <c>LimitBandwidthAsync</c>,
/// <c>limit_data</c> is <c>CutAfterAsync</c>, <c>slicer</c> is <c>SliceAsync</c>, and <c>slow_close</c> is <c>DelayCloseAsync</c>.
/// </para>
/// <para>
/// PgBouncer 1.18 crashes when a client cancels a command that a fault holds between PgBouncer and PostgreSQL, and then disconnects. Npgsql
/// does that after its <c>Command Timeout</c>.
/// </para>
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
    /// <remarks>
    /// <para>New connections between the separated instances appear to open, but their data is held until the test ends the fault.</para>
    /// <para>
    /// The test fails if two instances bypass their link, but that check needs Linux, and can miss short connections. It also fails if the
    /// instances have never connected to each other, unless the fault has <c>AllowNoEffect()</c>. If they are only silent during the fault,
    /// the output says so.
    /// </para>
    /// </remarks>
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

    /// <summary>
    /// Refuses new connections, while open ones keep working. Tests get "connection refused". Connections from instances, and those
    /// selected by count or probability, are accepted and then reset immediately.
    /// </summary>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    /// <exception cref="ArgumentException">The selection names a direction, a request or the open connections.</exception>
    Task<Fault> RefuseConnectionsAsync(ConnectionSelection connections, CancellationToken cancellationToken = default);

    /// <summary>
    /// Resets the open connections immediately, while new ones work. If the selection specifies a direction, a request, new connections or
    /// the next ones, a connection is instead reset when the first matching data arrives.
    /// </summary>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    Task<Fault> ResetConnectionsAsync(ConnectionSelection connections, CancellationToken cancellationToken = default);

    /// <summary>Discards data silently. When the fault ends, the connections that have lost data are reset.</summary>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="closeAfter">
    /// The time from a connection's first lost data until it is closed. By default, the connection stays open.
    /// </param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    Task<Fault> DropAsync(ConnectionSelection connections, TimeSpan? closeAfter = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Discards the server's responses, so that a request is executed but the caller never learns the result. See <see cref="DropAsync"/>.
    /// </summary>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    Task<Fault> DropResponsesAsync(ConnectionSelection connections, CancellationToken cancellationToken = default);

    /// <summary>Discards what the caller sends, so that the server never gets the request. See <see cref="DropAsync"/>.</summary>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    Task<Fault> DropRequestsAsync(ConnectionSelection connections, CancellationToken cancellationToken = default);

    /// <summary>Holds all data, and delivers it when the test ends the fault. New connections seem to succeed.</summary>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    Task<Fault> BlockAsync(ConnectionSelection connections, CancellationToken cancellationToken = default);

    /// <summary>
    /// Delays all data in each selected direction, and preserves its order. A request and its response take twice the delay.
    /// </summary>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="delay">The delay, greater than zero.</param>
    /// <param name="jitter">The maximum random variation of the delay, at most <paramref name="delay"/>. Default: none.</param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    Task<Fault> DelayAsync(
        ConnectionSelection connections, TimeSpan delay, TimeSpan jitter = default, CancellationToken cancellationToken = default);

    /// <summary>Limits the speed of each connection, in each selected direction.</summary>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="bytesPerSecond">The rate in bytes per second, at least 1.</param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    Task<Fault> LimitBandwidthAsync(ConnectionSelection connections, long bytesPerSecond, CancellationToken cancellationToken = default);

    /// <summary>
    /// Closes a connection normally after the given number of bytes has passed in a selected direction and more data arrives.
    /// </summary>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="bytes">The number of bytes to let through after the fault begins, 0 or more.</param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    Task<Fault> CutAfterAsync(ConnectionSelection connections, long bytes, CancellationToken cancellationToken = default);

    /// <summary>Delivers data in small pieces, which finds code that expects a whole message from one read.</summary>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="size">The size of each piece in bytes, at least 1.</param>
    /// <param name="sizeVariation">The maximum random variation of the size, less than <paramref name="size"/>. Default: none.</param>
    /// <param name="pause">
    /// The time between two pieces. Without a pause, the receiver may read several pieces at once. Default: 1 ms.
    /// </param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    Task<Fault> SliceAsync(
        ConnectionSelection connections,
        int size,
        int sizeVariation = 0,
        TimeSpan? pause = null,
        CancellationToken cancellationToken = default);

    /// <summary>Delays the notification that the other end has closed a connection. Data is not delayed.</summary>
    /// <param name="connections">A server, or some of its <see cref="Instance.Connections"/>.</param>
    /// <param name="delay">The delay, greater than zero.</param>
    /// <param name="cancellationToken">Cancels the call before the fault begins.</param>
    Task<Fault> DelayCloseAsync(ConnectionSelection connections, TimeSpan delay, CancellationToken cancellationToken = default);

    /// <summary>
    /// Fills the disk that holds a server's data directory, so that every write that needs more space fails with ENOSPC. Space that the
    /// server frees is filled again almost immediately. The log and temporary directories are not affected. The fault survives kills and
    /// restarts, and healing it frees the space. It requires <c>[AllowDiskFaults]</c> on the fixture, or
    /// <see cref="LifecycleOptions.AllowDiskFaults"/>.
    /// </summary>
    /// <remarks>
    /// <list type="table">
    /// <listheader><term>Server</term> <description>Behavior</description></listheader>
    /// <item>
    /// <term>PostgreSQL</term> <description>During the fault: SQLSTATE 53100 when a table must grow. Afterwards: works at
    /// once.</description>
    /// </item>
    /// <item>
    /// <term>Redis</term> <description>During the fault: responds with <c>MISCONF</c> once it has failed to write a snapshot or, with
    /// <c>appendonly yes</c>, a command. Afterwards: accepts writes again when it has repeated that.</description>
    /// </item>
    /// <item><term>etcd</term> <description>During the fault: exits, which is a crash; the report names the fault.</description></item>
    /// </list>
    /// <list type="bullet">
    /// <item><description>As on a real disk, a write to space that is already allocated succeeds. Write enough data, and assert the error:
    /// the library reports an <c>IneffectiveFaultException</c> only when the server does not use its data directory at
    /// all.</description></item>
    /// <item><description>The data occupies memory. <c>Directories.Data</c> is a symbolic link while the topology runs, and an ordinary
    /// directory when it is kept. Containers, and processes of other users that are not servers of the topology, cannot follow the
    /// link.</description></item>
    /// <item><description>For an ordinary user, the servers run in a user namespace, where <c>sudo</c> and file capabilities have no
    /// effect. To attach gdb yourself, add <c>-iex 'set sysroot /'</c>. Ubuntu 24.04 restricts these namespaces, also on GitHub's runners,
    /// so the test is skipped until you run <c>sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0</c>.</description></item>
    /// </list>
    /// </remarks>
    /// <param name="instance">The server, which does not have to be running.</param>
    /// <param name="cancellationToken">Cancels the call before the disk is filled.</param>
    /// <exception cref="ArgumentException">The instance belongs to another topology.</exception>
    /// <exception cref="TestSkippedException">
    /// The instance is external or in a container, or the system offers no mount namespaces.
    /// </exception>
    /// <exception cref="InvalidOperationException">The topology was started without disk faults, or the disk is already full.</exception>
    Task<Fault> FillDiskAsync(Instance instance, CancellationToken cancellationToken = default);

    /// <summary>
    /// Leads new connections to the first port of a server, from tests and from instances, to another instance. Open connections stay where
    /// they are. After the test, the address returns to the server, and the connections that were led elsewhere are reset.
    /// </summary>
    /// <param name="server">The server whose address moves.</param>
    /// <param name="promoteAsync">Changes the roles, and returns the successor. It is called only if the server has a link.</param>
    /// <exception cref="InvalidOperationException">The topology is shared or has no links, or the address has moved already.</exception>
    /// <exception cref="IneffectiveFaultException">An instance reaches the server without its link.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    Task MoveAddressAsync(Instance server, Func<Task<Instance>> promoteAsync);

    /// <summary>
    /// Kills a server so that its clients see only the end of their connections. After a plain kill, a child process may or may not have
    /// time to send them an error.
    /// </summary>
    /// <param name="server">The server, which must have a link.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    Task KillSilentlyAsync(Instance server);

    /// <summary>Returns whether an active fault may disturb the connections from an instance to the first port of a server.</summary>
    /// <param name="caller">The instance that opens the connections, for example a replica.</param>
    /// <param name="server">The server.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    bool DisturbsLink(Instance caller, Instance server);
}
