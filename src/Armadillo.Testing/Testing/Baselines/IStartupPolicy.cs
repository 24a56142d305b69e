using Armadillo.Testing.Hints;

namespace Armadillo.Testing.Baselines;

/// <summary>Decides what becomes of the data that an application in the test process writes at startup.</summary>
internal interface IStartupPolicy : IDisposable
{
    /// <summary>Whether the baseline must be able to tell if the servers have changed. For some kits that takes a dump.</summary>
    bool ComparesData => false;

    /// <summary>What makes the reset fast for tests that start a migrating application; null when that has been done.</summary>
    string? Remedy => StartupAdvice.Hint;

    /// <summary>Returns the same policy for another baseline of the topology.</summary>
    IStartupPolicy CopyFor(TopologyBaseline other) => this;

    /// <summary>Names the test that has the topology to itself; null between tests.</summary>
    Task SetOwnerAsync(StartupOwner? owner) => Task.CompletedTask;

    /// <summary>Notes that the baseline is being captured again, with whatever the running applications have written.</summary>
    void OnCapturing()
    {
    }

    /// <exception cref="InvalidOperationException">The next test would get wrong data.</exception>
    Task PrepareTestAsync(TimeSpan fastPathTimeout, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Prepares the reset after a test, or one that a test has asked for.</summary>
    Task PrepareResetAsync() => Task.CompletedTask;

    /// <summary>Ends a test, before its reset.</summary>
    /// <param name="hasFailed">Whether the test has failed by itself.</param>
    /// <returns>Why the test may have had wrong data; null when its data was right.</returns>
    Task<Exception?> EndTestAsync(bool hasFailed) => Task.FromResult<Exception?>(null);

    /// <summary>Returns the hint for a test that has failed because of this policy; null for any other.</summary>
    Hint? Explain(HintEvidence evidence) => null;
}

/// <summary>Treats the startup of an application like any other change: the reset after the test undoes it.</summary>
internal sealed class NoStartupPolicy : IStartupPolicy
{
    public void Dispose()
    {
    }
}
