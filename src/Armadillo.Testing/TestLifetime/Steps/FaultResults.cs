using Armadillo.Testing.Faults;

namespace Armadillo.Testing.Adapters.Steps;

/// <summary>
/// Fails a test whose faults had no effect, were bypassed, or could not be healed. The next test gets a fresh topology
/// when this one has ended a fault of the fixture.
/// </summary>
internal sealed class FaultResults(Turn turn) : TestStep
{
    private IReadOnlyList<Fault> _faultsOfFixture = [];

    private TopologyFaults Faults => turn.Topology.Parts.Faults;

    public override Task BeginAsync()
    {
        Faults.BeginTest();
        _faultsOfFixture = turn.IsShared ? [] : Faults.Active;
        return Task.CompletedTask;
    }

    public override Task EndAsync(TestEnd end)
    {
        // A test that has failed or was skipped may not have got as far as using its faults.
        var hasPassed = end.Outcome == TestOutcome.Passed && turn.Crash is null;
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
                turn.Run.WriteOutput($"[{turn.Topology.Name}] {text}");
            }
        }

        foreach (var text in Faults.EarlyEnds)
        {
            turn.Run.WriteOutput($"[{turn.Topology.Name}] {text}");
        }

        if (!turn.TestBed.DiffersFromSpec && _faultsOfFixture.FirstOrDefault(fault => fault.IsHealed) is { } ended)
        {
            turn.TestBed.DiffersFromSpec = true;
            turn.Run.WriteOutput($"[{turn.Topology.Name}] a fault of the fixture has ended ({ended}); the next test gets a fresh topology");
        }

        return Task.CompletedTask;
    }
}
