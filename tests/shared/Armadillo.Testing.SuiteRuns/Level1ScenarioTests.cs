namespace Armadillo.Testing.SuiteRuns;

/// <summary>Runs the scenarios in tests/scenarios/Level1 at level 1, with the class set-ups that use the same fixtures.</summary>
public abstract class Level1Run(string project, params IReadOnlyList<string> settings) : SuiteRun(project)
{
    public override TestPlatform Platform => TestPlatform.VSTest with { Settings = [.. TestPlatform.VSTest.Settings, .. settings] };

    protected override string? Filter => "FullyQualifiedName~.Level1.|FullyQualifiedName~.SetUps.";

    protected override IReadOnlyDictionary<string, string> Variables { get; } =
        new Dictionary<string, string> { ["ARMADILLO_DEFAULTS"] = "1", ["SCENARIO_SEED"] = "3" };
}

/// <summary>Checks what needs the inference or another default of level 1. Each adapter's suite derives from it.</summary>
public abstract class Level1ScenarioTests(SuiteRun run)
{
    [Fact]
    public void Tests_after_a_crash_fail_fast_and_name_its_cause()
    {
        Assert.Equal(["Failed", "Failed", "Failed"], run.GetOutcomes("FailingFast."));
        foreach (var later in run.GetResults("FailingFast.").Skip(1))
        {
            var line = later.Message.Split('\n').Single(l => l.Contains("became unusable earlier", StringComparison.Ordinal));
            Assert.Contains("A_waits_while_it_crashes", line, StringComparison.Ordinal);
            Assert.Contains("killed by SIGKILL", line, StringComparison.Ordinal);
            Assert.Contains(Assert.Single(run.GetLeftoverDirectories("FailingFastServer")), line, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_fixture_is_reset_whether_a_test_asks_for_it_or_not()
    {
        Assert.Equal(["Passed", "Passed", "Passed"], run.GetOutcomes("Resetting."));
        Assert.Contains("slow reset of sleep: its spec has ResetDataDirectory", run["Resetting.A_writes"].Output, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_a_pool_fixtures_with_equal_specs_share_one_topology()
    {
        Assert.All(run.GetOutcomes("SharingAll"), outcome => Assert.Equal("Passed", outcome));
        Assert.Equal(6, run.GetResults("SharingAll").Count());
        Assert.Single(run.GetServerProcesses("SharingAll"));
    }

    [Theory]
    [InlineData("RouteByStaticField")]
    [InlineData("RouteByInstanceField")]
    [InlineData("RouteByDictionary")]
    [InlineData("RouteByFirstUse")]
    [InlineData("RouteByEarlierTest")]
    public void A_fixture_that_the_inference_finds_has_the_lifetime_of_a_declared_one(string route) =>
        SharedScenarioTests.CheckRoute(run, route);
}
