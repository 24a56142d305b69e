using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.MSTest.Tests;

public sealed class MSTestRun() : SuiteRun("Armadillo.Testing.MSTest.Scenarios")
{
    protected override string Filter => MainScenarios;
}

public sealed class HabitRun() : SuiteRun("Armadillo.Testing.MSTest.Scenarios")
{
    protected override string Filter => "FullyQualifiedName~.Habits.";
}

public sealed class HabitTests(HabitRun run) : IClassFixture<HabitRun>
{
    [Fact]
    public void A_base_class_that_starts_a_fixture_once_fails_the_next_class_with_the_line()
    {
        var refused = Assert.Single(run.GetResults("StartsOnce"), result => result.Outcome != "Passed");

        Assert.Contains("AssemblyWideFixture(typeof(StaticShelf))", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_second_test_of_a_plain_class_fails_with_the_line_if_it_uses_a_fixture_that_needs_a_reset()
    {
        Assert.Equal(["Failed", "Passed"], run.GetOutcomes("PlainClass").Order(StringComparer.Ordinal));
        var refused = run.GetResults("PlainClass").Single(result => result.Outcome == "Failed");

        Assert.Contains("only the fixture without a reset is left", refused.Output, StringComparison.Ordinal);
        Assert.Contains("plain [TestClass]. Replace that with [TopologyTests]", refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("cleanup", refused.Message, StringComparison.OrdinalIgnoreCase);
    }
}

public sealed class SweptMSTestRun() : SuiteRun("Armadillo.Testing.MSTest.Scenarios")
{
    protected override string Filter => "FullyQualifiedName~Requiring.Has_what_it_needs";

    protected override IReadOnlyDictionary<string, string> Variables { get; } =
        new Dictionary<string, string> { ["ARMADILLO_SWEEP"] = "races" };
}

public sealed class SuiteSweepTests(SweptMSTestRun run) : IClassFixture<SweptMSTestRun>
{
    [Fact]
    public void The_setting_Sweep_fails_the_run_and_names_the_frameworks_that_support_it()
    {
        Assert.NotEqual(0, run.ExitCode);
        Assert.Contains("(ARMADILLO_SWEEP) works with xUnit and NUnit", run.Output, StringComparison.Ordinal);
    }
}

[MatrixOnly("XunitInterruptedRunTests")]
public sealed class MSTestInterruptedRunTests() : InterruptedRunTests("Armadillo.Testing.MSTest.Scenarios");

[MatrixOnly("XunitHungRunTests")]
public sealed class MSTestHungRunTests() : HungRunTests("Armadillo.Testing.MSTest.Scenarios");

/// <summary>Checks the scenarios that all adapters share and those that are specific to MSTest.</summary>
public sealed class ScenarioTests(MSTestRun run) : SharedScenarioTests(run), IClassFixture<MSTestRun>
{
    private readonly MSTestRun _run = run;

    [Fact]
    public void Each_data_row_is_a_separate_test()
    {
        var passed = _run["Rows.Leaves_a_failure_point (\"one\")"];
        var failed = _run["Rows.Leaves_a_failure_point (\"two\")"];

        Assert.Equal("Passed", passed.Outcome);
        Assert.Contains("row one", passed.Output, StringComparison.Ordinal);
        Assert.Contains("failure point RocksDBCollection::removeFail1Always on single-1 cleared", passed.Output, StringComparison.Ordinal);
        Assert.Equal("Failed", failed.Outcome);
        Assert.Contains("on purpose", failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Cleanup_runs_after_each_attempt_of_a_test() => Assert.Equal("Passed", _run.GetOutcomes("Repeated.").Last());

    [Fact]
    public void A_test_that_takes_too_long_is_cancelled_and_cleaned_up()
    {
        Assert.Equal(["Failed", "Passed"], _run.GetOutcomes("Limited."));
        Assert.Contains(
            "failure point RocksDBCollection::removeFail1Always on single-1 cleared",
            _run["Limited.A_takes_too_long"].Output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_class_without_servers_runs_as_usual() => Assert.Equal(["Passed"], _run.GetOutcomes("WithoutServers."));
}
