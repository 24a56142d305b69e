using System.ComponentModel;

namespace Armadillo.Testing.FailurePoints;

/// <summary>
/// For kits: a failure point that holds for each test of a fixture or of a class. The library turns it off while it prepares and cleans up
/// tests, and for the tests of other classes.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IHeldFailurePoint
{
    /// <summary>Called when the set-up has ended. If it has restarted a server or cleared the point there, the point stays off.</summary>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>Whether the point is still set on any server.</returns>
    Task<bool> ConfirmAsync(CancellationToken cancellationToken);

    /// <summary>Sets the point on its servers, which may have been restarted since.</summary>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    Task TurnOnAsync(CancellationToken cancellationToken);

    /// <summary>Clears the point, unless it is cleared already.</summary>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    Task TurnOffAsync(CancellationToken cancellationToken);
}
