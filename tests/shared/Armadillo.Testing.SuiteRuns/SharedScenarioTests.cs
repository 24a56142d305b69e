namespace Armadillo.Testing.SuiteRuns;

/// <summary>
/// Checks the results of the scenarios in tests/scenarios/Common, in any test framework. Each adapter's suite derives from it.
/// </summary>
public abstract class SharedScenarioTests(SuiteRun run)
{
    [Fact]
    public void GitHub_shows_a_crash_at_the_line_that_waited_and_the_slowest_starts()
    {
        Assert.Matches(@"(?m)^::error file=[^,]*/Common/Crashing\.cs,line=\d+,title=A server crashed::single-1 .*SIGKILL", run.Output);
        Assert.Matches(@"\| single \| the arangod emulator.* \| \d+\.\d\d s \|", File.ReadAllText(run.SummaryPath));
    }

    [Fact]
    public void Data_is_reset_and_only_a_leftover_that_no_reset_removes_fails_its_test()
    {
        Assert.Equal(["Passed", "Passed", "Failed", .. Enumerable.Repeat("Passed", 6)], run.GetOutcomes("Leaving."));
        Assert.Contains(
            "failure point RocksDBCollection::removeFail1Always on single-1",
            run["Leaving.C_leaves_a_failure_point_set_over_http"].Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_forgotten_failure_point_is_cleared_and_noted_in_the_output() =>
        Assert.Contains(
            "failure point RocksDBCollection::removeFail2Always on single-1 cleared",
            run["Leaving.E_forgets_a_handle"].Output, StringComparison.Ordinal);

    [Fact]
    public void Suspended_killed_and_stopped_instances_are_restored_for_the_next_test()
    {
        Assert.Equal(["Passed", "Passed", "Passed", "Passed", "Failed", "Passed", "Passed"], run.GetOutcomes("Healing."));
        Assert.Contains("single-1 resumed", run["Healing.A_leaves_it_suspended"].Output, StringComparison.Ordinal);
        Assert.Contains("single-1 started", run["Healing.C_leaves_it_killed"].Output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_forgotten_partition_is_healed_and_noted_in_the_output()
    {
        Assert.Equal(["Passed", "Passed"], run.GetOutcomes("Partitioning."));
        Assert.Matches("cleaned up after the test: partition of agent-[123] from agent-[123], agent-[123], healed", run["Partitioning.A_cuts_the_leader_off_and_forgets_it"].Output);
    }

    [Fact]
    public void A_crash_fails_the_running_test_at_once_with_the_report_attached()
    {
        var crashed = run["Crashing.B_waits_while_it_crashes"];

        Assert.Equal("Failed", crashed.Outcome);
        Assert.Contains("single-1 (pid ", crashed.Message, StringComparison.Ordinal);
        Assert.Contains("crashed: killed by SIGKILL", crashed.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("timed out after", crashed.Message, StringComparison.Ordinal);
        Assert.True(
            crashed.Attachments.Any(a => a.EndsWith("crash-report.txt", StringComparison.Ordinal) || a.StartsWith("crash-report", StringComparison.Ordinal))
            || crashed.Output.Contains("attached: single-1-crash-report.txt", StringComparison.Ordinal),
            crashed.Output);
    }

    [Fact]
    public void A_failed_test_has_its_bundle_attached()
    {
        var crashed = run["Crashing.B_waits_while_it_crashes"];

        Assert.True(
            crashed.Attachments.Any(a => a.EndsWith(".zip", StringComparison.Ordinal)) || crashed.Output.Contains("attached: failure-bundle (", StringComparison.Ordinal),
            crashed.Output);
    }

    [Fact]
    public void A_crash_fails_only_one_test() => Assert.Equal(["Passed", "Failed", "Passed"], run.GetOutcomes("Crashing."));

    [Fact]
    public void An_unnoticed_crash_fails_the_test_and_the_next_one_gets_a_fresh_topology()
    {
        Assert.Equal(["Failed", "Passed"], run.GetOutcomes("CrashingUnnoticed."));
        Assert.Contains("crashed: killed by SIGKILL", run["CrashingUnnoticed.A_passes_its_body"].Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_test_in_which_nothing_happens_any_more_ends_and_says_where_the_server_is()
    {
        Assert.Equal(["Failed", "Passed"], run.GetOutcomes("Silent."));
        Assert.Matches(@"The test was silent for 1 s \(SilenceTimeout\): .*single-1", run["Silent.A_waits_for_ever"].Message);
    }

    [Fact]
    public void An_expected_crash_does_not_fail_the_test() => Assert.Equal(["Passed", "Passed"], run.GetOutcomes("CrashingAsExpected."));

    [Fact]
    public void A_leak_that_grows_from_test_to_test_fails_the_one_that_exceeds_the_limit_of_the_class()
    {
        Assert.Equal(["Passed", "Passed", "Failed", "Passed"], run.GetOutcomes("Leaking."));
        Assert.Matches(
            "had [0-9]+ open descriptors after .*Leaking.A_is_not_counted and has [0-9]+ open descriptors now.*MaxNewDescriptorsPerClass is too low", run["Leaking.C_exceeds_the_limit"].Message);
    }

    [Fact]
    public void A_web_fixture_keeps_its_startup_and_logs_to_the_test()
    {
        Assert.Equal(["Passed", "Passed"], run.GetOutcomes("WebApplications."));
        Assert.All(run.GetOutcomes("SecondWebClass."), outcome => Assert.Equal("Passed", outcome));
        Assert.Contains("/notes/second", run["WebApplications.B_finds_the_baseline"].Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("RouteByParameter")]
    [InlineData("RouteByRequestedReset")]
    public void Every_declaration_of_a_fixture_gives_a_test_the_same_lifetime(string route) => CheckRoute(run, route);

    [Fact]
    public void So_do_the_routes_of_the_framework()
    {
        var hasCollections = run.GetResults("RouteByCollection.").Any();
        string[] routes = hasCollections ? ["RouteByCollection", "RouteByStaticFieldOfFixture"] : ["RouteByAssemblySetUp"];

        Assert.All(routes, route => CheckRoute(run, route));
    }

    [Fact]
    public void Each_test_has_its_own_database()
    {
        Assert.Equal(["Passed", "Passed"], run.GetOutcomes("Isolating."));
        Assert.Empty(run.GetLeftoverDirectories("IsolatingServer"));
    }

    [Fact]
    public void Tests_that_share_their_data_are_not_reset() => Assert.Equal(["Passed", "Passed"], run.GetOutcomes("SharingData."));

    [Fact]
    public void Registered_services_are_injected_into_test_classes()
    {
        Assert.Equal(["Passed", "Passed"], run.GetOutcomes("Injecting."));

        // Another class with this fixture fails on purpose.
        Assert.All(run.GetKeepReasons("ScenarioAgency"), reason => Assert.Matches("Fails_with_a_hint_to_register_it.* failed$", reason));
    }

    [Fact]
    public void The_error_for_an_unregistered_service_says_how_to_register_it()
    {
        var failed = run["InjectingUnknown.Fails_with_a_hint_to_register_it"];

        Assert.Equal("Failed", failed.Outcome);
        Assert.Contains("InjectingUnknown asks for IUnknownService in its constructor", failed.Message, StringComparison.Ordinal);
        Assert.Contains("ScenarioAgency", failed.Message, StringComparison.Ordinal);
        Assert.Contains("ConfigureServices", failed.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Needs_a_tool", "'a-tool-that-nobody-has' is not on PATH")]
    [InlineData("Needs_a_later_version", "needs 99.1 or later")]
    [InlineData("Needs_an_earlier_version", "needs one below 3.12")]
    [InlineData("Needs_a_larger_cluster", "DbServer: 3 needed, 0 available")]
    [InlineData("Needs_a_sanitizer", "was not built with tsan")]
    [InlineData("Skips_itself", "not today")]
    public void An_unmet_requirement_skips_the_test_with_the_reason(string test, string reason)
    {
        var skipped = run[$"Requiring.{test}"];

        Assert.Equal("NotExecuted", skipped.Outcome);
        Assert.Contains(reason, skipped.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_tool_that_the_fixture_installs_is_found() => Assert.Equal("Passed", run["WithInstalledTool.Runs"].Outcome);

    [Fact]
    public void A_missing_tool_skips_the_test_whose_fixture_cannot_start()
    {
        var skipped = run["WithoutServer.Is_skipped"];

        Assert.Equal("NotExecuted", skipped.Outcome);
        Assert.Contains("'a-server-that-nobody-has' is not on PATH", skipped.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_failure_point_on_a_release_build_skips_the_test_unless_it_catches_the_exception()
    {
        var skipped = run["OnReleaseBuild.Sets_a_failure_point"];

        Assert.Equal("NotExecuted", skipped.Outcome);
        Assert.Contains("a build without its debug interface", skipped.Message, StringComparison.Ordinal);
        Assert.Equal("Passed", run["OnReleaseBuild.Catches_the_exception"].Outcome);
    }

    [Fact]
    public void Clearing_failure_points_on_a_release_build_hides_no_failure()
    {
        var failed = run["OnReleaseBuild.Fails_and_clears_all_points"];

        Assert.Equal("Failed", failed.Outcome);
        Assert.Contains("on purpose", failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_test_runs_if_its_requirements_are_met() => Assert.Equal("Passed", run["Requiring.Has_what_it_needs"].Outcome);

    [Fact]
    public void A_failed_test_shows_only_what_the_server_logged_during_it()
    {
        var failed = run["Logging.B_fails"];

        Assert.Contains(
            "activating intentional failure point 'RocksDBCollection::modifyFail2Always'",
            failed.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("RocksDBCollection::modifyFail1Always", failed.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("activating intentional failure point", run["Logging.A_passes"].Output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_passed_test_can_show_the_server_log_too() =>
        Assert.Contains(
            "activating intentional failure point 'RocksDBCollection::modifyFail3Always'",
            run["LoggingAlways.A_passes"].Output, StringComparison.Ordinal);

    [Fact]
    public void Each_test_can_have_its_own_topology()
    {
        Assert.Equal(["Passed", "Passed"], run.GetOutcomes("SharingNothing."));
        Assert.Equal(2, run.GetServerProcesses("SharingNothing.").Count());
        Assert.Empty(run.GetLeftoverDirectories("FreshServer"));
    }

    [Fact]
    public void The_output_shows_the_server_and_start_time_of_each_topology() =>
        Assert.Matches(@"\[single\] the arangod emulator( \(native\))? was ready after \d+\.\d+ s", run.Output);

    [Fact]
    public void The_run_leaves_no_process()
    {
        Assert.NotEqual(0, run.ExitCode);
        Assert.Empty(SuiteRun.GetCommandLines(run.Root));
    }

    private static void CheckRoute(SuiteRun run, string route)
    {
        var results = run.GetResults($"{route}.").ToList();
        Assert.True(
            results.Select(result => result.Outcome).SequenceEqual(["Passed", "Passed", "Failed", "Failed"]),
            string.Join('\n', results.Select(result => $"{result.Outcome}: {result.Message}")));
        foreach (var server in new[] { "with-baseline", "without-baseline" })
        {
            Assert.Contains($"file of {server} ", results[2].Message, StringComparison.Ordinal);
            Assert.Matches($@"{server} \(pid \d+.*killed by SIGKILL", results[3].Message);
            Assert.All(results[2..], failed => Assert.Matches($@"attached: failure-bundle \(.*{server}[^/]*\.zip", failed.Output));
        }
    }
}
