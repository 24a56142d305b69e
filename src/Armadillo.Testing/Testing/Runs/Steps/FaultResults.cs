using Armadillo.Testing.Faults;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Fails a test whose faults had no effect, were bypassed, or could not be healed. The next test gets a fresh topology
/// when this one has ended a fault of the fixture.
/// </summary>
internal sealed class FaultResults(TopologyLease lease) : TestStep
{
    private IReadOnlyList<Fault> _faultsOfFixture = [];

    private TopologyFaults Faults => lease.Topology.Parts.Faults;

    public override Task BeginAsync()
    {
        Faults.BeginTest();
        _faultsOfFixture = lease.IsShared ? [] : Faults.Active;
        return Task.CompletedTask;
    }

    public override Task EndAsync(TestEnd end)
    {
        // A test that has failed or was skipped may not have got as far as using its faults.
        var hasPassed = end.Outcome == TestOutcome.Passed && lease.Crash is null;
        foreach (var fault in Faults.OfTest)
        {
            if (fault.DescribeHealFailure() is { } failure)
            {
                end.Problems.Add(failure);
            }

            var problem = fault.FindProblem();
            if (problem is not null && hasPassed)
            {
                end.Problems.Add(problem);
            }
            else if ((problem?.Message ?? fault.DescribeUnexpectedLackOfEffect()) is { } text)
            {
                lease.Run.WriteOutput($"[{lease.Topology.Name}] {text}");
            }
        }

        foreach (var text in Faults.EarlyEnds)
        {
            lease.Run.WriteOutput($"[{lease.Topology.Name}] {text}");
        }

        if (!lease.TestBed.NeedsReplacement && _faultsOfFixture.FirstOrDefault(fault => fault.IsHealed) is { } ended)
        {
            lease.TestBed.RequestReplacement($"a fault of the fixture has ended ({ended})");
            lease.Run.WriteOutput(
                $"[{lease.Topology.Name}] a fault of the fixture has ended ({ended}); the next test gets a fresh topology");
        }

        return Task.CompletedTask;
    }
}
