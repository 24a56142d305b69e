namespace Armadillo.Testing.Baselines;

/// <summary>What a reset did besides the fast path.</summary>
internal sealed class ResetReport
{
    /// <summary>Sentences for the output of the test; none after a plain fast reset.</summary>
    public List<string> Lines { get; } = [];

    /// <summary>Whether a server took the slow path.</summary>
    public bool WasSlow { get; set; }

    /// <summary>Whether the baseline was not reached, so that the next test needs a fresh topology.</summary>
    public bool NeedsFreshTopology { get; private set; }

    public void RequestFreshTopology(string reason)
    {
        NeedsFreshTopology = true;
        Lines.Add($"the next test gets a fresh topology: {reason}");
    }
}
