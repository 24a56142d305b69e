namespace Armadillo.Testing.Baselines;

/// <summary>What a reset did besides the fast path.</summary>
internal sealed class ResetReport
{
    /// <summary>Sentences for the output of the test; none after a plain fast reset.</summary>
    public List<string> Lines { get; } = [];

    /// <summary>Whether a server took the slow path.</summary>
    public bool WasSlow => SlowReason is not null;

    /// <summary>Why the first server took the slow path; null when none did.</summary>
    public string? SlowReason { get; set; }

    /// <summary>Whether an application in the test process was started since the previous reset.</summary>
    public bool HasTestStartedApplication { get; set; }

    /// <summary>Why the baseline was not reached, so that the next test needs a fresh topology; null when it was reached.</summary>
    public string? FreshTopologyReason { get; private set; }

    /// <summary>The crash of an instance that the reset tried to start again; null when there was none.</summary>
    public InstanceCrashedException? Crash { get; set; }

    public bool NeedsFreshTopology => FreshTopologyReason is not null;

    public void RequestFreshTopology(string reason)
    {
        FreshTopologyReason ??= reason;
        Lines.Add($"the next test gets a fresh topology: {reason}");
    }
}
