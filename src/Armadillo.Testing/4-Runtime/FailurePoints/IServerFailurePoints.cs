namespace Armadillo.Testing.FailurePoints;

/// <summary>
/// The failure points that a server keeps itself. A kit passes it to <see cref="FailurePointSet.UseServer"/>; the core supplies the handle,
/// the cleanup and the reports.
/// </summary>
public interface IServerFailurePoints
{
    /// <summary>Turns on a point of the running server.</summary>
    /// <exception cref="NotSupportedException">The server lacks the mode; the message names it.</exception>
    Task SetAsync(string name, ServerFailMode mode, CancellationToken cancellationToken);

    /// <summary>Turns it off. Called only while the process runs in which it was set.</summary>
    Task ClearAsync(string name, CancellationToken cancellationToken);

    /// <summary>Returns how often it has acted since it was set, also after it was cleared; null when the server does not count.</summary>
    Task<int?> CountHitsAsync(string name, CancellationToken cancellationToken);
}
