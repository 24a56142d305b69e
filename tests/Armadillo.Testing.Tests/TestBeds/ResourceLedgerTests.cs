using Armadillo.Testing.Hints;
using Armadillo.Testing.Processes;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Tests.TestBeds;

public sealed class ResourceLedgerTests
{
    private const long Gibibyte = 1L << 30;

    private static readonly EngineMachine _desktop = new(new Uri("unix:///desktop.sock"), 4 * Gibibyte, HasHostNetwork: false);
    private static readonly ResourceNeeds _cluster = new(HostMemory: 0, EngineMemory: 3 * Gibibyte / 2, _desktop, HasNetwork: true);

    private readonly ResourceLedger _ledger = new();

    [Fact]
    public void Running_and_starting_topologies_share_three_quarters_of_the_memory_of_their_engine()
    {
        _ledger.Add("first", _cluster);
        _ledger.Add("elsewhere", _cluster with { Engine = _desktop with { Address = new Uri("unix:///other.sock") } });

        Assert.Null(_ledger.FindEngineShortage([_cluster]));
        Assert.Same(TimeLoss.NoEngineMemory, _ledger.FindEngineShortage([_cluster, _cluster]));
        Assert.Null(_ledger.FindEngineShortage([_cluster, _cluster, ResourceNeeds.None with { HostMemory = Gibibyte }]));

        _ledger.Remove("first");
        Assert.Null(_ledger.FindEngineShortage([_cluster, _cluster]));
    }

    [Fact]
    public void A_run_leaves_some_networks_of_the_engine_to_others()
    {
        var small = _cluster with { EngineMemory = 1 };
        for (var number = 0; number < ResourceLedger.MaxNetworks; number++)
        {
            Assert.Null(_ledger.FindEngineShortage([small]));
            _ledger.Add(number, small);
        }

        Assert.Same(TimeLoss.NoNetwork, _ledger.FindEngineShortage([small]));
        Assert.Null(_ledger.FindEngineShortage([small with { HasNetwork = false }]));
    }

    [Fact]
    public void The_memory_of_this_machine_is_never_unlimited() => Assert.InRange(_ledger.GetFreeHostMemory(), 1, 1L << 50);
}
