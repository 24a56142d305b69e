using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.XunitV3.Tests.Scenarios;

[MatrixOnly(nameof(Xunit4Tests))]
public sealed class Xunit3Tests(ScopedRun run) : ScopedTests(run), IClassFixture<ScopedRun>;

public sealed class Xunit4Tests(Xunit4Run run) : ScopedTests(run), IClassFixture<Xunit4Run>;

public abstract class ScopedTests(SuiteRun run) : SharedScenarioTests(run)
{
    private readonly SuiteRun _run = run;

    [Fact]
    public void A_fixture_with_constructor_arguments_serves_a_class_while_another_instance_exists() =>
        Assert.Equal(["Passed"], _run.GetOutcomes("WithArguments."));

    [Fact]
    public void Only_the_tests_of_a_class_find_what_its_set_up_wrote() => ClassSetUpRun.Check(_run, "SetUpOf", testCount: 18);

    [Fact]
    public void A_custom_test_framework_still_runs() =>
        Assert.Contains("the user's own framework runs the tests", _run.Output, StringComparison.Ordinal);

    [Fact]
    public void A_custom_type_activator_still_provides_its_services() =>
        Assert.Equal(["Passed"], _run.GetOutcomes("Activated."));

    [Fact]
    public void Each_row_of_a_theory_is_a_separate_test_even_if_enumerated_at_run_time()
    {
        Assert.Equal(["Passed", "Failed", "Passed", "Failed"], _run.GetOutcomes("Rows."));
        foreach (var row in _run.Results.Where(r => r.Key.StartsWith("Rows.", StringComparison.Ordinal)))
        {
            var name = row.Key.Contains("one", StringComparison.Ordinal) ? "one" : "two";
            Assert.Contains($"row {name}", row.Value.Output, StringComparison.Ordinal);
            Assert.Contains(
                "failure point RocksDBCollection::removeFail1Always on single-1 cleared",
                row.Value.Output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void The_same_tests_run_on_each_topology_that_a_derived_class_declares()
    {
        Assert.Contains("endpoints: 1", _run["SameTestsOnSingleServer.Creates_a_collection"].Output, StringComparison.Ordinal);
        Assert.Contains("endpoints: 2", _run["SameTestsOnCluster.Creates_a_collection"].Output, StringComparison.Ordinal);
        Assert.Equal(["Passed", "Passed"], _run.GetOutcomes("SameTests"));
        Assert.Empty(_run.GetLeftoverDirectories("PairedCluster"));
    }

    [Fact]
    public void A_declared_fixture_provides_its_services_even_if_it_is_not_injected() => Assert.Equal(["Passed"], _run.GetOutcomes("DeclaredOnly."));

    [Fact]
    public void Cleanup_after_each_test_includes_assembly_fixtures() =>
        Assert.Equal(["Passed", "Passed"], _run.GetOutcomes("OfTheAssembly."));

    [Fact]
    public void An_assembly_fixture_is_ready_for_tests_that_do_not_ask_for_it() =>
        Assert.Equal(["Passed"], _run.GetOutcomes("BehindAStaticAddress."));

    [Fact]
    public void A_crash_cancels_the_token_of_the_running_test()
    {
        var ended = _run["Ending.A_crash_ends_a_body_that_observes_its_token"];

        Assert.Equal("Failed", ended.Outcome);
        Assert.Contains("crashed: killed by SIGKILL", ended.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("OperationCanceledException", ended.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("TaskCanceledException", ended.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_crash_ends_a_test_whose_body_never_ends() =>
        Assert.Contains("crashed: killed by SIGKILL", _run["Ending.B_is_ended_by_a_crash_although_its_body_never_ends"].Message, StringComparison.Ordinal);

    [Fact]
    public void An_accepted_crash_does_not_end_the_test() =>
        Assert.Equal("Passed", _run["Ending.C_accepts_a_crash_and_goes_on"].Outcome);

    [Fact]
    public void After_a_test_times_out_its_server_is_restored_for_the_next_test()
    {
        var late = _run["Ending.D_time_is_up_while_its_server_is_suspended"];

        Assert.Contains("timed out", late.Message, StringComparison.Ordinal);
        Assert.Contains("single-1 resumed", late.Output, StringComparison.Ordinal);
        Assert.Equal("Passed", _run["Ending.E_finds_it_running"].Outcome);
    }

    [Fact]
    public void Assert_Skip_still_skips_the_test()
    {
        Assert.Equal("NotExecuted", _run["Ending.F_skips_itself_as_xunit_does"].Outcome);
        Assert.Contains("xUnit's own way", _run["Ending.F_skips_itself_as_xunit_does"].Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Each_row_of_another_librarys_theory_has_its_own_scope() =>
        Assert.Equal(["Passed", "Passed", "Passed"], _run.GetOutcomes("ForeignTheories.Announced"));

    [Fact]
    public void A_row_that_is_announced_after_it_has_run_in_the_scope_of_another_fails()
    {
        var rows = _run.Results.Where(row => row.Key.StartsWith("ForeignTheories.Buffered", StringComparison.Ordinal)).ToList();

        Assert.Equal(2, rows.Count);
        var failed = Assert.Single(rows, row => row.Value.Outcome == "Failed");
        Assert.Contains("has run 2 times without a reset", failed.Value.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_retry_that_passes_without_a_reset_fails_with_the_line_to_write() => Assert.Matches(
        @"has run 2 times without a reset.*await fixture\.ResetAsync\(\)", _run["Retrying.A_passes_at_the_second_attempt"].Message);

    [Fact]
    public void A_self_executing_test_case_has_one_scope_and_fails_if_it_has_leftovers()
    {
        Assert.Equal(["Failed", "Failed", "Passed", "NotExecuted", "NotExecuted"], _run.GetOutcomes("Retrying."));
        Assert.Contains(
            "failure point RocksDBCollection::removeFail1Always on single-1",
            _run["Retrying.B_leaves_a_failure_point_set_over_http"].Message, StringComparison.Ordinal);
        Assert.Contains("'a-tool-that-nobody-has' is not on PATH", _run["Retrying.D_needs_a_tool"].Message, StringComparison.Ordinal);
    }
}
