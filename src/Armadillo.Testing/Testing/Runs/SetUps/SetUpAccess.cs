using System.ComponentModel;

namespace Armadillo.Testing.Adapters;

/// <summary>How long a set-up can have servers to itself without a deadlock in the test framework.</summary>
/// <remarks>
/// Locking the servers for the whole class would be simpler, but the tests of that class may wait for a worker that another class occupies
/// while it waits for the lock.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum SetUpAccess
{
    /// <summary>
    /// Until the class ends, if the set-up has written to them. The tests of the class run one after another, and need no worker that a
    /// waiting class could occupy.
    /// </summary>
    WholeClass,

    /// <summary>Until the set-up ends.</summary>
    SetUpOnly,

    /// <summary>Not at all. Its data is kept only if no other code has used the servers meanwhile.</summary>
    None,
}
