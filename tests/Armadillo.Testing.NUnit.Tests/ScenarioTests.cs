using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.NUnit.Tests;

[MatrixOnly("XunitInterruptedRunTests")]
public sealed class NUnitInterruptedRunTests() : InterruptedRunTests("Armadillo.Testing.NUnit.Scenarios");

[MatrixOnly("XunitHungRunTests")]
public sealed class NUnitHungRunTests() : HungRunTests("Armadillo.Testing.NUnit.Scenarios");

/// <summary>Checks the scenarios that all adapters share and those that are specific to NUnit.</summary>
public sealed class ScenarioTests(NUnitRun run) : SharedScenarioTests(run), IClassFixture<NUnitRun>
{
    private readonly NUnitRun _run = run;

    [Fact]
    public void Only_the_tests_of_a_class_find_what_its_set_up_wrote() => ClassSetUpRun.Check(_run, "SetUpOf", testCount: 37);

    [Theory]
    [InlineData("first")]
    [InlineData("second")]
    public void Each_set_of_arguments_is_a_separate_test(string row)
    {
        var passed = _run[$"Rows(\"{row}\").Leaves_a_failure_point(\"one\")"];
        var failed = _run[$"Rows(\"{row}\").Leaves_a_failure_point(\"two\")"];

        Assert.Equal("Passed", passed.Outcome);
        Assert.Contains($"row {row} one", passed.Output, StringComparison.Ordinal);
        Assert.Contains("failure point RocksDBCollection::removeFail1Always on single-1 cleared", passed.Output, StringComparison.Ordinal);
        Assert.Equal("Failed", failed.Outcome);
        Assert.Contains("on purpose", failed.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ToolFromOneTimeMethod", "Passed")]
    [InlineData("ToolMissingInOneTimeMethod", "NotExecuted")]
    [InlineData("ToolMissingInDisposal", "NotExecuted")]
    [InlineData("ToolMissingInConstructor", "NotExecuted")]
    public void One_time_code_can_install_a_tool_and_its_failure_without_the_tool_is_a_skip(string testClass, string outcome)
    {
        Assert.Equal(outcome, _run[$"{testClass}.Test"].Outcome);
        Assert.DoesNotMatch($"TearDown failed .*{testClass}", _run.Output);
    }

    [Fact]
    public void The_same_tests_run_on_each_topology_that_the_attributes_name()
    {
        Assert.Contains("endpoints: 1", _run["SameTests<PairedServer>.Creates_a_collection"].Output, StringComparison.Ordinal);
        Assert.Contains("endpoints: 2", _run["SameTests<PairedCluster>.Creates_a_collection"].Output, StringComparison.Ordinal);
        Assert.Equal(["Passed", "Passed", "Passed"], _run.GetOutcomes("SameTests"));
        Assert.Empty(_run.GetLeftoverDirectories("PairedCluster"));
    }

    [Fact]
    public void Tests_of_a_class_whose_attribute_does_not_fit_fail_with_the_reason()
    {
        var failed = _run["Misfitting.Never_runs"];

        Assert.Equal("Failed", failed.Outcome);
        Assert.Contains("do not fit the parameters of the constructor of Misfitting", failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_failure_point_of_a_one_time_set_up_holds_for_each_test() => Assert.Equal("Passed", _run["OneTimePoint.Holds"].Outcome);

    [Theory]
    [InlineData("OneTimeRequirement", "a build without failure points")]
    [InlineData("OneTimePointOnReleaseBuild", "a build without its debug interface")]
    public void A_one_time_set_up_that_needs_failure_points_skips_its_tests_on_a_release_build(string testClass, string reason)
    {
        var skipped = _run[$"{testClass}.Is_skipped"];

        Assert.Equal("NotExecuted", skipped.Outcome);
        Assert.Contains(reason, skipped.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("torn down without a set-up", _run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_skip_does_not_hide_an_assertion_that_has_failed_before() =>
        Assert.Equal("Failed", _run["RecordedFailure.Comes_before_a_failure_point"].Outcome);

    [Fact]
    public void Cleanup_runs_after_each_attempt_of_a_test()
    {
        Assert.Equal(["Passed", "Passed", "Passed"], _run.GetOutcomes("Repeated."));
        Assert.Contains("attempt 1", _run["Repeated.A_succeeds_at_the_second_attempt"].Output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_test_runs_after_the_cleanup_of_the_test_that_it_depends_on() =>
        Assert.Equal(["Passed", "Passed"], _run.GetOutcomes("Dependent."));

    [Fact]
    public void A_dependency_between_classes_fails_with_the_reason() =>
        Assert.Contains("[DependsOnFixture] does not work with", _run["DependentClass.Never_runs"].Message, StringComparison.Ordinal);

    [Fact]
    public void Parallel_tests_do_not_see_each_others_failure_points()
    {
        Assert.Equal(6, _run.GetResults("Parallel.").Count());
        Assert.All(_run.GetOutcomes("Parallel."), outcome => Assert.Equal("Passed", outcome));
        Assert.Empty(_run.GetLeftoverDirectories("ParallelServer"));
    }

    [Fact]
    public void A_shared_class_instance_is_disposed_before_its_server_stops()
    {
        Assert.Equal(["Passed", "Passed"], _run.GetOutcomes("OneInstance."));
        Assert.Contains("disposed while its server is Running", _run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_shared_class_instance_cannot_have_services_of_a_single_test()
    {
        var failed = _run["OneInstanceAsksForATest.Fails_with_a_hint_to_register_it"];

        Assert.Equal("Failed", failed.Outcome);
        Assert.Contains("asks for ITestRun in its constructor, which belongs to one test", failed.Message, StringComparison.Ordinal);
        Assert.Contains("[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]", failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void When_the_start_fails_every_test_of_the_class_fails_with_the_explanation()
    {
        Assert.Equal(["Failed", "Failed"], _run.GetOutcomes("FailingStart."));
        foreach (var result in _run.GetResults("FailingStart."))
        {
            Assert.Contains("Topology 'single' could not be started: ", result.Message, StringComparison.Ordinal);
            Assert.Contains("exit code 28 (the system's limits are too low", result.Message, StringComparison.Ordinal);
            Assert.Contains($"artifacts: {Assert.Single(_run.GetLeftoverDirectories("ServerThatCannotStart"))}", result.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Classes_can_share_the_fixtures_of_the_assembly()
    {
        Assert.Equal(["Passed", "Passed"], _run.GetOutcomes("SharedFixtures"));
        Assert.Single(_run.GetServerProcesses("SharedFixtures"));
        Assert.Empty(_run.GetLeftoverDirectories("SharedServer"));
    }

    [Fact]
    public void A_fixture_in_a_SetUpFixture_is_available_to_all_tests_of_its_namespace()
    {
        Assert.Equal(["Failed", "Passed"], _run.GetOutcomes("Plain."));
        Assert.Contains(
            "failure point RocksDBCollection::removeFail1Always on single-1",
            _run["Plain.A_leaves_a_failure_point_set_without_the_library"].Message, StringComparison.Ordinal);
        Assert.Equal(["Passed"], _run.GetOutcomes("Given."));
        Assert.Single(_run.GetServerProcesses("Plain.").Concat(_run.GetServerProcesses("Given.")).Distinct());
        Assert.EndsWith("without_the_library failed", Assert.Single(_run.GetKeepReasons("ServerOfTheNamespace")), StringComparison.Ordinal);
    }

    [Fact]
    public void Cleanup_applies_to_fixtures_from_a_TestFixtureSource()
    {
        Assert.Equal(["Passed", "Passed"], _run.GetOutcomes("FromSource("));
        Assert.Contains("single-1 resumed", _run["FromSource(emulated).A_leaves_it_suspended"].Output, StringComparison.Ordinal);
    }

    [Fact]
    public void Events_during_a_test_are_written_to_its_output()
    {
        var output = _run["Plain.B_sees_none"].Output;

        Assert.Contains("fault: suspend", output, StringComparison.Ordinal);
        Assert.Contains("Suspended -> Running", output, StringComparison.Ordinal);
    }

    [Fact]
    public void Custom_test_actions_still_run()
    {
        var output = _run["Plain.B_sees_none"].Output;

        Assert.Contains("the user's own action runs", output, StringComparison.Ordinal);
        Assert.Contains("the user's own action has run", output, StringComparison.Ordinal);
    }

    [Fact]
    public void Progress_is_shown_during_the_run()
    {
        Assert.Matches(@"\[single\] starting the arangod emulator( \(native\))? in \S+", _run.Output);
        Assert.Matches(@"\[agency\] +\d+\.\d+ s  agent-1 +Starting -> Running at 127\.0\.0\.1:\d+", _run.Output);
        Assert.Matches(@"\[single\] +\d+\.\d+ s .*single-1 \(pid \d+\) crashed: killed by SIGKILL", _run.Output);
        Assert.Matches(@"\[agency\] +\d+\.\d+ s .*topology stopped", _run.Output);
    }
}
