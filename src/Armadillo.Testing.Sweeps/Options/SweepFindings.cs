namespace Armadillo.Testing.FailurePoints;

/// <summary>The levels of what a sweep without an invariant finds.</summary>
[Flags]
public enum SweepFindings
{
    /// <summary>No finding.</summary>
    None = 0,

    /// <summary>An action has failed with a 5xx or an exception only because of another, and has changed nothing.</summary>
    ServerError = 1,

    /// <summary>The data is allowed, but a caller was told something that no undisturbed run with that data tells it.</summary>
    WrongResponse = 2,

    /// <summary>The data, the published messages or the calls to stubs equal those of no undisturbed run.</summary>
    WrongData = 4,
}
