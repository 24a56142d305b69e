namespace Armadillo.Testing.SuiteRuns;

/// <summary>Checks fixtures that are used without any setup, in both versions of xUnit. Each adapter's suite derives from it.</summary>
public abstract class PlainScenarioTests(SuiteRun run)
{
    [Fact]
    public void A_class_fixture_serves_all_tests_of_its_class_with_one_topology()
    {
        Assert.Equal(["Passed", "Passed"], run.GetOutcomes("Passing"));
        Assert.Single(run.GetServerProcesses("Passing"));
        Assert.Empty(run.GetLeftoverDirectories("Passing"));
    }

    [Fact]
    public void A_collection_fixture_serves_two_classes_with_one_topology()
    {
        Assert.Equal(["Passed", "Passed"], run.GetOutcomes("SharedBy"));
        Assert.Single(run.GetServerProcesses("SharedBy"));
        Assert.Empty(run.GetLeftoverDirectories("SharedAgency"));
    }

    [Fact]
    public void Events_during_a_test_are_written_to_its_output()
    {
        var output = run.Results["Passing.Second"].Output;

        Assert.Contains("fault: suspend", output, StringComparison.Ordinal);
        Assert.Contains("Suspended -> Running", output, StringComparison.Ordinal);
        Assert.DoesNotContain("fault: suspend", run.Results["Passing.First"].Output, StringComparison.Ordinal);
    }

    [Fact]
    public void When_the_start_fails_every_test_of_the_class_fails_with_the_explanation()
    {
        Assert.Equal(["Failed", "Failed"], run.GetOutcomes("FailingStart"));
        foreach (var result in run.GetResults("FailingStart"))
        {
            Assert.Contains("Topology 'single' could not be started: ", result.Message, StringComparison.Ordinal);
            Assert.Contains("single-1", result.Message, StringComparison.Ordinal);
            Assert.Contains("exit code 28 (the system's limits are too low", result.Message, StringComparison.Ordinal);
            Assert.Contains("last log lines:", result.Message, StringComparison.Ordinal);
            Assert.Contains($"artifacts: {Assert.Single(run.GetLeftoverDirectories("FailingStart"))}", result.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_crash_fails_the_running_test_at_once_with_the_report()
    {
        var result = Assert.Single(run.GetResults("CrashDuringTest.Waiting"));

        Assert.Equal("Failed", result.Outcome);
        Assert.Contains("InstanceCrashedException", result.Message, StringComparison.Ordinal);
        Assert.Contains("single-1 (pid ", result.Message, StringComparison.Ordinal);
        Assert.Contains("crashed: killed by SIGKILL", result.Message, StringComparison.Ordinal);
        Assert.Contains("server: the arangod emulator", result.Message, StringComparison.Ordinal);
        Assert.Contains("last log lines:", result.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("timed out after", result.Message, StringComparison.Ordinal);
        var kept = Assert.Single(run.GetLeftoverDirectories("CrashDuringTest"));
        Assert.True(File.Exists(Path.Combine(kept, "events.jsonl")));
    }

    [Fact]
    public void A_fixture_without_a_constructor_runs_a_topology_with_its_own_services()
    {
        Assert.Equal(["Passed"], run.GetOutcomes("BareFixture"));
        Assert.Empty(run.GetLeftoverDirectories("BareFixture"));
    }

    [Fact]
    public void A_fixture_is_configured_by_file_and_environment_variables()
    {
        Assert.Equal(["Passed"], run.GetOutcomes("Configured"));
        Assert.Empty(run.GetLeftoverDirectories("Configured"));
    }

    [Fact]
    public void An_unclean_stop_is_reported_even_if_the_test_passed()
    {
        Assert.Equal(["Passed"], run.GetOutcomes("UncleanStop"));
        Assert.Contains("Topology 'single' did not", run.Output, StringComparison.Ordinal);
        Assert.Contains("single-1: did not end by itself, killed by SIGKILL", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void The_output_shows_the_server_and_start_time_of_each_topology()
    {
        Assert.Matches(@"\[single\] the arangod emulator( \(native\))? was ready after \d+\.\d+ s", run.Output);
        Assert.Matches(@"\[agency\] the arangod emulator( \(native\))? was ready after \d+\.\d+ s", run.Output);
    }

    [Fact]
    public void The_run_fails_and_leaves_no_process()
    {
        Assert.NotEqual(0, run.ExitCode);
        Assert.Empty(SuiteRun.GetCommandLines(run.Root));
    }
}
