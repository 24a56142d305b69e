using Armadillo.Testing.Faults;
using Armadillo.Testing.Kits;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Fails a test whose faults had no effect, were bypassed, or could not be healed. The next test gets a fresh topology
/// when this one has ended a fault of the fixture.
/// </summary>
internal sealed class FaultResults(TestBed testBed, TopologyFaults faults, LeasedTest test, StepCleanup cleanup, bool isShared) : TestStep
{
    private IReadOnlyList<Fault> _faultsOfFixture = [];

    public override Task BeginAsync()
    {
        faults.BeginTest();
        _faultsOfFixture = isShared ? [] : faults.Active;
        return Task.CompletedTask;
    }

    public override Task EndAsync(TestEnd end)
    {
        // A test that has failed or was skipped may not have got as far as using its faults.
        var hasPassed = end.Outcome == TestOutcome.Passed && cleanup.Crash is null;
        foreach (var fault in faults.OfTest)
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
                test.WriteLine(text);
            }
        }

        foreach (var text in faults.EarlyEnds)
        {
            test.WriteLine(text);
        }

        if (!testBed.NeedsReplacement && _faultsOfFixture.FirstOrDefault(fault => fault.IsHealed) is { } ended)
        {
            testBed.RequestReplacement($"a fault of the fixture has ended ({ended})");
            test.WriteLine($"a fault of the fixture has ended ({ended}); the next test gets a fresh topology");
        }

        return Task.CompletedTask;
    }
}
