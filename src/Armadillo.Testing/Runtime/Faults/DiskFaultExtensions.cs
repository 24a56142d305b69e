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
