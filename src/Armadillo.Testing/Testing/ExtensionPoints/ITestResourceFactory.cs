using Armadillo.Testing.Kits;

namespace Armadillo.Testing;

/// <summary>
/// Creates something isolated on the servers of a topology for each test that asks for it in its constructor, for example a fresh
/// database. Tests that ask for nothing else of the topology run on it in parallel. Register it in the container as a singleton.
/// </summary>
internal interface ITestResourceFactory
{
    /// <summary>The type that test classes ask for.</summary>
    Type Type { get; }

    /// <summary>Creates one for a test that is about to begin.</summary>
    /// <param name="test">The test.</param>
    /// <param name="cancellationToken">Cancelled with the test, and when an instance crashes.</param>
    /// <returns>An object of <see cref="Type"/>.</returns>
    Task<object> CreateAsync(ITestRun test, CancellationToken cancellationToken);

    /// <summary>Removes it after the test. After a crash, it is called only if the servers are restarted.</summary>
    /// <param name="resource">What <see cref="CreateAsync"/> returned.</param>
    /// <param name="outcome">How the test ended.</param>
    Task ReleaseAsync(object resource, TestOutcome outcome);
}
