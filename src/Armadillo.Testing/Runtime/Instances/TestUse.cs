using System.Collections.Concurrent;

namespace Armadillo.Testing.Instances;

/// <summary>How tests use a topology at the moment.</summary>
internal sealed class TestUse(string topology)
{
    public const string ExclusiveAccessAdvice = "Ask for Topology or IFaults in the constructor of the test class, or put "
        + "[ExclusiveAccess] on it; then each of its tests has the topology to itself.";

    /// <summary>Whether tests use it in parallel, so that none of them may disturb an instance.</summary>
    public bool IsShared { get; set; }

    /// <summary>Returns whether at most one test is using it at the moment, even if others may join.</summary>
    public Func<bool> HasOneUser { get; set; } = static () => true;

    /// <summary>Whether its fixture says that the tests share their data.</summary>
    public bool SharesData { get; set; }

    /// <summary>Whether the calling code creates the resources of a test that runs in parallel only because it shares its data.</summary>
    public AsyncLocal<bool> IsCallerOnSharedData { get; } = new();

    /// <summary>Whether a sweep is resetting the data for its next run.</summary>
    public bool IsResetBySweep { get; set; }

    /// <summary>Whether code has captured data that a fresh topology would lack, or is doing so.</summary>
    public bool HasCapturedData { get; set; }

    /// <summary>Whether a reset has replaced the data directory in a container, and has left its other files as they were.</summary>
    public bool WasRestoredThroughEngine { get; set; }

    /// <summary>Returns whether a fresh topology could not stand in for a reset, because this one's addresses or data are needed.</summary>
    public Func<bool> IsIrreplaceable { get; set; } = static () => false;

    /// <summary>Whether the last test timed out, so that a server that does not react probably hangs.</summary>
    public bool HasTestTimedOut { get; set; }

    /// <summary>What the test with exclusive access has created with the methods of a kit, as its leftover checks name it.</summary>
    public ConcurrentQueue<(string Kind, string Item)> CreatedItems { get; } = [];

    public Visitors Visitors { get; } = new();

    /// <summary>The test and the reason for which a fresh topology has replaced this one; null before that.</summary>
    public string? ReplacedBecause { get; set; }

    /// <summary>Called by the code that sets a failure point; null for a topology without a fixture.</summary>
    public Action? OnFailurePointSet { get; set; }

    /// <summary>Refuses an operation that would disturb tests that use the topology in parallel.</summary>
    /// <exception cref="InvalidOperationException">Tests use it in parallel.</exception>
    public void ThrowIfShared(string operation, string alternative = "")
    {
        if (IsShared)
        {
            var tests = SharesData ? "run in parallel (TestsShareData)" : "each use only something of their own, such as a database";
            throw new InvalidOperationException(
                $"{operation} would disturb other tests: topology '{topology}' is shared by tests that {tests}. {alternative}"
                + ExclusiveAccessAdvice);
        }
    }
}
