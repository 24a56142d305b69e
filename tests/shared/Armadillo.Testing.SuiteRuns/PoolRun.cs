namespace Armadillo.Testing.SuiteRuns;

/// <summary>Runs the three classes of tests/scenarios/Pools on two workers.</summary>
public sealed class PoolRun(string project) : SuiteRun(project)
{
    private readonly Dictionary<string, string> _variables = new()
    {
        ["ARMADILLO_TESTS__RESERVED_MEMORY_PER_INSTANCE"] = "0",
        ["SCENARIO_PARALLEL"] = "yes",
    };

    public override TestPlatform Platform => TestPlatform.VSTest with
    {
        Settings = [.. TestPlatform.VSTest.Settings, "xUnit.MaxParallelThreads=2", "NUnit.NumberOfTestWorkers=2"],
    };

    protected override string Filter => "FullyQualifiedName~.Pools.Pooled";

    protected override IReadOnlyDictionary<string, string> Variables => _variables;

    public static async Task CheckIsolationAsync(string project)
    {
        var run = new PoolRun(project);
        try
        {
            await run.InitializeAsync();

            ClassSetUpRun.Check(run, "Pooled", testCount: 3);
            run.CheckTwoOfEachFixture();
            Assert.True(run.ExitCode == 0, run.Output);
            Assert.Empty(GetCommandLines(run.Root));
        }
        finally
        {
            await run.DisposeAsync();
        }
    }

    public static async Task CheckKillAsync(string project)
    {
        var run = new PoolRun(project);
        run._variables["SCENARIO_KILL"] = "yes";
        try
        {
            await run.InitializeAsync();

            Assert.NotEqual(0, run.ExitCode);
            run.CheckTwoOfEachFixture();
            await HangingRun.WaitUntilAsync(() => !IsAnythingRunning(run.Root), TimeSpan.FromMinutes(2), "every process to be gone");
        }
        finally
        {
            await run.DisposeAsync();
        }
    }

    private void CheckTwoOfEachFixture()
    {
        var used = Directory.GetFiles(Root, "*.used").SelectMany(file => File.ReadLines(file).Index()).Distinct().ToList();
        Assert.True(used.CountBy(line => line.Index).Select(count => count.Value).ToList() is [2, 2, 2, 2], string.Concat(used) + Output);
    }
}
