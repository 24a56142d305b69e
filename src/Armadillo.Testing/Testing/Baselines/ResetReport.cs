using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Baselines;

/// <summary>What a reset did besides the fast path.</summary>
internal sealed class ResetReport
{
    /// <summary>Sentences for the output of the test; none after a plain fast reset.</summary>
    public List<string> Lines { get; } = [];

    /// <summary>What the fast path was spent on. The servers take it at the same time, so their costs overlap.</summary>
    public List<ResetCost> Costs { get; } = [];

    /// <summary>How long the fast path took on all servers together.</summary>
    public TimeSpan FastPathTime { get; set; }

    /// <summary>Whether a server took the slow path.</summary>
    public bool WasSlow => SlowReason is not null;

    /// <summary>Why the first server took the slow path; null when none did.</summary>
    public string? SlowReason { get; private set; }

    /// <summary>What the kit of that server has seen of a changed schema.</summary>
    public SchemaChange SchemaChange { get; private set; }

    /// <summary>How it has ended the connections of clients, each as a predicate for "the reset".</summary>
    public List<string> Disconnections { get; } = [];

    /// <summary>Whether an application in the test process was started since the previous reset.</summary>
    public bool HasTestStartedApplication { get; set; }

    /// <summary>Why the baseline was not reached, so that the next test needs a fresh topology; null when it was reached.</summary>
    public string? FreshTopologyReason { get; private set; }

    /// <summary>The crash of an instance that the reset tried to start again; null when there was none.</summary>
    public InstanceCrashedException? Crash { get; set; }

    /// <summary>How the servers differ from the baseline afterwards, if the option VerifyReset has had them compared.</summary>
    public IReadOnlyList<string> Differences { get; set; } = [];

    public bool NeedsFreshTopology => FreshTopologyReason is not null;

    /// <summary>Adds the costs that the kit of a server has named, and the rest of the time of its fast path.</summary>
    public void AddCosts(ServerBaseline server, TimeSpan time)
    {
        foreach (var cost in server.TakeCosts())
        {
            Costs.Add(cost with { Cause = $"{cost.Cause} on {server.Instance.Name}" });
            time -= cost.Time;
        }

        if (time > TimeSpan.Zero)
        {
            Costs.Add(new ResetCost($"each reset checks and restores {server.Instance.Name}", time));
        }
    }

    public void AddSlowPath(ServerBaseline server, string reason)
    {
        if (SlowReason is null)
        {
            SlowReason = reason;
            SchemaChange = server.SchemaChange;
        }

        var action = server.Instance.Plan.Spec.IsLaunched ? "restarted" : "restored";
        Lines.Add($"slow reset of {server.Instance.Name}: {reason}");
        Disconnections.Add($"has {action} {server.Instance.Name}, because {reason}");
    }

    public void RequestFreshTopology(string reason)
    {
        FreshTopologyReason ??= reason;
        Lines.Add($"the next test gets a fresh topology: {reason}");
    }
}
