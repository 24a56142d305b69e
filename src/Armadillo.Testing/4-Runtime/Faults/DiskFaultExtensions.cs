using Armadillo.Testing.Faults;

namespace Armadillo.Testing;

/// <summary>
/// Faults of the disk of a server. They need <c>[AllowDiskFaults]</c> on the fixture, or <see cref="LifecycleOptions.AllowDiskFaults"/>.
/// </summary>
public static class DiskFaultExtensions
{
    /// <summary>
    /// Fills the disk with the data directory of a server: every write there that needs more space fails with ENOSPC, "No space left on
    /// device". Space that the server frees is taken again within moments. Its log and temporary directories are on another disk. The fault
    /// lasts through kills and restarts; ending it gives the space back.
    /// </summary>
    /// <param name="faults">The faults of the topology.</param>
    /// <param name="instance">The server. It need not run.</param>
    /// <param name="cancellationToken">Cancels the call before the disk is filled.</param>
    /// <exception cref="ArgumentException">It belongs to another topology.</exception>
    /// <exception cref="TestSkippedException">It is external or in a container, or the system offers no mount namespaces.</exception>
    /// <exception cref="InvalidOperationException">The topology was started without disk faults, or the disk is already full.</exception>
    public static Task<Fault> FillDiskAsync(this IFaults faults, Instance instance, CancellationToken cancellationToken = default) =>
        TopologyFaults.From(faults).FillDiskAsync(instance, cancellationToken);
}
