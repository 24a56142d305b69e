namespace Armadillo.Testing.FailurePoints;

/// <summary>
/// The failure points that are built into a server. A kit passes an implementation to <see cref="FailurePointSet.UseServer"/>; the core
/// supplies the handle, the cleanup and the reports.
/// </summary>
public interface IServerFailurePoints
{
    /// <summary>Turns on a point of the running server.</summary>
    /// <exception cref="NotSupportedException">The server lacks the mode; the message names it.</exception>
    Task SetAsync(string name, ServerFailMode mode, CancellationToken cancellationToken);

    /// <summary>Turns the point off. Called only while the process in which the point was set is running.</summary>
    Task ClearAsync(string name, CancellationToken cancellationToken);

    /// <summary>
    /// Returns how often the point has triggered since it was set, even after it was cleared, or null if the server does not count hits.
    /// </summary>
    Task<int?> CountHitsAsync(string name, CancellationToken cancellationToken);
}
