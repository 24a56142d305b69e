namespace Armadillo.Testing.Fixtures;

/// <summary>Which other fixtures may use the servers of a fixture. All classes with the same instance have the same servers.</summary>
internal enum SharingMode
{
    /// <summary>No other fixture uses the servers, which stop when the fixture is disposed.</summary>
    Private,

    /// <summary>Equal fixtures use one topology at the same time. <c>OnStartedAsync</c> runs once for all of them.</summary>
    Shared,

    /// <summary>As <see cref="Shared"/>, but the pool may start another topology for a class that would have to take turns.</summary>
    Pooled,

    /// <summary>
    /// One fixture at a time has the servers. The next equal fixture gets the data of the <c>BaselineApplication</c>, which does not run
    /// again. A fixture that finds no idle servers starts new ones at once.
    /// </summary>
    BaselineHandover,

    /// <summary>
    /// One fixture at a time has the servers. The next fixture of the same type gets the data of the first application's startup, starts a
    /// new application on that data, and runs <c>OnStartedAsync</c> and <c>OnceAsync</c> again. The pool limits the number of topologies.
    /// </summary>
    ApplicationHandover,

    /// <summary>
    /// No other fixture uses the servers, but the next class gets this very fixture with its running application.
    /// <c>OnStartedAsync</c> runs once for each instance, and the pool limits the number of instances.
    /// </summary>
    ReusedFixture,
}
