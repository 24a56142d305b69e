using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.TUnit.Tests;

/// <summary>Runs the scenarios.</summary>
public sealed class TUnitRun() : SuiteRun("Armadillo.Testing.TUnit.Scenarios")
{
    public override TestPlatform Platform => TestPlatform.Program;
}

public sealed class TUnitInterruptedRunTests() : InterruptedRunTests("Armadillo.Testing.TUnit.Scenarios", TestPlatform.Program);

public sealed class TUnitHungRunTests() : HungRunTests("Armadillo.Testing.TUnit.Scenarios", TestPlatform.Program);

/// <summary>Checks the scenarios that all adapters share and those that are specific to TUnit.</summary>
public sealed class ScenarioTests(TUnitRun run) : SharedScenarioTests(run), IClassFixture<TUnitRun>
{
    private readonly TUnitRun _run = run;

    [Fact]
    public void Each_data_row_is_a_separate_test()
    {
        var passed = _run["Rows.Leaves_a_failure_point(one)"];
        var failed = _run["Rows.Leaves_a_failure_point(two)"];

        Assert.Equal("Passed", passed.Outcome);
        Assert.Contains("row one", passed.Output, StringComparison.Ordinal);
        Assert.Contains("failure point RocksDBCollection::removeFail1Always on single-1 cleared", passed.Output, StringComparison.Ordinal);
        Assert.Equal("Failed", failed.Outcome);
        Assert.Contains("on purpose", failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Cleanup_runs_after_the_hooks_and_the_disposal_of_each_attempt()
    {
        Assert.Equal(["Passed", "Passed"], _run.GetOutcomes("Repeated."));
        Assert.DoesNotContain("could not be disposed", _run["Repeated.A_succeeds_at_the_second_attempt"].Output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_test_that_takes_too_long_is_cancelled_and_cleaned_up()
    {
        Assert.Equal(["Failed", "Passed"], _run.GetOutcomes("Limited."));
        Assert.Contains(
            "failure point RocksDBCollection::removeFail1Always on single-1 cleared",
            _run["Limited.A_takes_too_long"].Output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_crash_cancels_the_token_of_the_test()
    {
        var cancelled = _run["Cancelled.Waits_for_something_else"];

        Assert.Contains("crashed: killed by SIGKILL", cancelled.Message, StringComparison.Ordinal);
        Assert.Contains("the token was cancelled", cancelled.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_fixture_that_TUnit_creates_is_cleaned_up_between_tests() => Assert.Equal(["Passed", "Passed"], _run.GetOutcomes("Declared."));

    [Fact]
    public void Fixtures_in_properties_and_parameters_are_reset() =>
        Assert.Equal(["Passed", "Passed"], _run.GetOutcomes("OtherInjection."));

    [Fact]
    public void A_class_with_a_constructor_of_its_own_is_left_to_it() => Assert.Equal(["Passed"], _run.GetOutcomes("OwnConstruction."));

    [Fact]
    public void The_same_tests_run_on_each_topology_that_a_derived_class_asks_for()
    {
        Assert.Contains("servers: 1", _run["SameTestsOnSingleServer.Creates_a_collection"].Output, StringComparison.Ordinal);
        Assert.Contains("servers: 7", _run["SameTestsOnCluster.Creates_a_collection"].Output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_class_without_servers_runs_as_usual() => Assert.Equal(["Passed", "Passed"], _run.GetOutcomes("WithoutServers."));
}
