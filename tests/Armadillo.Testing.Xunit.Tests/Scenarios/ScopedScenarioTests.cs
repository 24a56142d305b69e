using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.Xunit.Tests.Scenarios;

public sealed class ScopedScenarioTests(ScopedRun run) : SharedScenarioTests(run), IClassFixture<ScopedRun>
{
    private readonly ScopedRun _run = run;

    [Fact]
    public void Only_the_tests_of_a_class_find_what_its_set_up_wrote() => ClassSetUpRun.Check(_run, "SetUpOf", testCount: 18);

    [Fact]
    public void A_custom_test_framework_still_runs() =>
        Assert.Contains("the user's own framework runs the tests", _run.Output, StringComparison.Ordinal);

    [Fact]
    public void Each_row_of_a_theory_is_a_separate_test()
    {
        Assert.Equal(["Passed", "Failed"], _run.GetOutcomes("Rows."));
        Assert.Contains("row one", _run["Rows.Leaves_a_failure_point(name: \"one\")"].Output, StringComparison.Ordinal);
        Assert.Contains(
            "failure point RocksDBCollection::removeFail1Always on single-1 cleared",
            _run["Rows.Leaves_a_failure_point(name: \"one\")"].Output, StringComparison.Ordinal);
    }

    [Fact]
    public void Each_row_of_another_librarys_theory_has_its_own_scope() =>
        Assert.Equal(["Passed", "Passed", "Passed"], _run.GetOutcomes("ForeignTheories.Announced"));

    [Theory]
    [InlineData("Buffered")]
    [InlineData("PartlyReset")]
    public void Rows_that_run_in_one_scope_without_a_reset_for_each_fail(string method)
    {
        var failed = Assert.Single(_run.GetResults($"ForeignTheories.{method}"), row => row.Outcome == "Failed");

        Assert.Contains("has run 2 times without a reset", failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Rows_whose_runs_cannot_be_seen_fail_unless_they_ask_for_a_reset()
    {
        var failed = _run.GetResults("ForeignTheories.UnseenWithoutReset").First(row => row.Outcome == "Failed");

        Assert.Contains("Begin the test with await fixture.ResetAsync()", failed.Message, StringComparison.Ordinal);
        Assert.Equal(["Passed", "Passed"], _run.GetOutcomes("ForeignTheories.UnseenAfterReset"));
    }

    [Fact]
    public void Such_rows_pass_if_each_asks_for_a_reset() => Assert.Equal(["Passed", "Passed"], _run.GetOutcomes("ForeignTheories.Reset"));

    [Fact]
    public void A_crash_ends_a_test_that_waits_for_something_else() =>
        Assert.Contains("crashed: killed by SIGKILL", _run["Ending.A_crash_ends_a_test_whose_body_never_ends"].Message, StringComparison.Ordinal);

    [Fact]
    public void A_test_that_goes_on_after_its_timeout_does_not_disturb_the_next_one()
    {
        Assert.Equal("Failed", _run["Ending.B_goes_on_after_its_timeout"].Outcome);
        Assert.Equal("Passed", _run["Ending.C_finds_the_server_running"].Outcome);
    }

    [Fact]
    public void A_declared_fixture_provides_its_services_even_if_it_is_not_injected() => Assert.Equal(["Passed"], _run.GetOutcomes("DeclaredOnly."));
}
