using System.Collections.Concurrent;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

internal enum SetUpPhase
{
    SettingUp,

    /// <summary>Its tests are running. What is left of its code, such as a background service, gets no servers of its own.</summary>
    Testing,

    TearingDown,

    Ended,
}

/// <summary>
/// The code that runs before and after a group of tests. It has shared servers to itself, and what it writes before the tests becomes
/// their baseline and that of no other test.
/// </summary>
internal sealed class SetUp
{
    /// <summary>The topology of each test bed at the time when the set-up asked for it.</summary>
    private readonly ConcurrentDictionary<TestBed, Topology> _used = [];
    private readonly ConcurrentDictionary<Topology, bool> _withFailurePoints = [];
    private volatile SetUpPhase _phase;

    public SetUp(string name, SetUp? parent, AssemblyRun run)
    {
        Run = run;
        Name = name;
        Chain = [.. parent?.Chain ?? [], this];
        Servers = new SetUpServers(this, run.LeaseQueue);
        OnceCalls = new SetUpOnceCalls(this);
    }

    public string Name { get; }

    /// <summary>The set-ups around it, outermost first, and itself.</summary>
    public IReadOnlyList<SetUp> Chain { get; }

    public SetUpServers Servers { get; }

    public SetUpOnceCalls OnceCalls { get; }

    public AssemblyRun Run { get; }

    /// <summary>Whether it has fixtures or one-time methods of the user.</summary>
    public bool HasCode => Code.Length > 0;

    /// <summary>Equal for set-ups that run the same code; empty without any.</summary>
    public string Code { get; init; } = "";

    /// <summary>Whether no other class runs beside it, unless the runner overrides that.</summary>
    public bool IsSequential { get; init; }

    /// <summary>Whether one of its tests has begun, which none does after a failed set-up.</summary>
    public bool HasBegunTest { get; set; }

    public SetUpPhase Phase
    {
        get => _phase;
        set => _phase = value;
    }

    public bool IsRunningCode => _phase is SetUpPhase.SettingUp or SetUpPhase.TearingDown;

    /// <summary>The topologies on which the code has set failure points.</summary>
    public IEnumerable<Topology> TopologiesWithFailurePoints => _withFailurePoints.Keys;

    public void NoteFailurePoint(Topology topology) => _withFailurePoints[topology] = true;

    public void NoteUse(TestBed testBed)
    {
        if (_used.TryAdd(testBed, testBed.Topology))
        {
            SetUpData.Of(testBed).AddUser(this);
        }
    }

    public bool HasUsed(Topology topology) => _used.Values.Contains(topology);

    /// <summary>Keeps the leftover check away from what appears on a topology until the running set-up or teardown ends.</summary>
    public void Visit(Topology topology)
    {
        if (IsSequential && topology.Events.CurrentTest is null)
        {
            // No test can overlap, and MSTest does not report the end of every set-up.
            return;
        }

        var phase = Phase;
        if (phase is SetUpPhase.SettingUp or SetUpPhase.TearingDown)
        {
            var code = phase == SetUpPhase.SettingUp ? "set-up" : "teardown";
            topology.Parts.Use.Visitors.Add(this, $"the {code} of {Name}", () => Phase == phase);
        }
    }

    /// <summary>Returns whether the code has asked for servers that a fresh topology has replaced since.</summary>
    public bool HasUsedEarlierTopology(TestBed testBed) => FindEarlierTopology(testBed) is not null;

    /// <summary>Returns those servers; null when they still run.</summary>
    public Topology? FindEarlierTopology(TestBed testBed) =>
        _used.TryGetValue(testBed, out var used) && used != testBed.Topology ? used : null;
}
