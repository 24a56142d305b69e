using Armadillo.Testing.Faults;

namespace Armadillo.Testing;

/// <summary>
/// Injects faults into a server's disk. These faults require <c>[AllowDiskFaults]</c> on the fixture, or
/// <see cref="LifecycleOptions.AllowDiskFaults"/>.
/// </summary>
public static class DiskFaultExtensions
{
    /// <summary>
    /// Fills the disk that holds a server's data directory, so that every write that needs more space fails with ENOSPC. Space that the
    /// server frees is filled again almost immediately. The log and temporary directories are not affected. The fault survives kills and
    /// restarts, and healing it frees the space.
    /// </summary>
    /// <remarks>
    /// <list type="table">
    /// <listheader><term>Server</term> <description>Behavior</description></listheader>
    /// <item>
    /// <term>PostgreSQL</term> <description>During the fault: SQLSTATE 53100 when a table must grow. Afterwards: works at
    /// once.</description>
    /// </item>
    /// <item>
    /// <term>Redis</term> <description>During the fault: acknowledges the write that fails, then responds with <c>MISCONF</c>. Afterwards:
    /// accepts writes again after about a second.</description>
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
    /// <param name="faults">The faults of the topology.</param>
    /// <param name="instance">The server, which does not have to be running.</param>
    /// <param name="cancellationToken">Cancels the call before the disk is filled.</param>
    /// <exception cref="ArgumentException">The instance belongs to another topology.</exception>
    /// <exception cref="TestSkippedException">
    /// The instance is external or in a container, or the system offers no mount namespaces.
    /// </exception>
    /// <exception cref="InvalidOperationException">The topology was started without disk faults, or the disk is already full.</exception>
    public static Task<Fault> FillDiskAsync(this IFaults faults, Instance instance, CancellationToken cancellationToken = default) =>
        TopologyFaults.From(faults).FillDiskAsync(instance, cancellationToken);
}
