using System.Globalization;

namespace Armadillo.Testing.SuiteRuns;

/// <summary>Runs the classes of tests/scenarios/Common/ClassSetUps.cs in the order that a seed gives them.</summary>
public sealed class ClassSetUpRun(string project, int seed, params IReadOnlyList<string> settings) : SuiteRun(project)
{
    public override TestPlatform Platform => TestPlatform.VSTest with { Settings = [.. TestPlatform.VSTest.Settings, .. settings] };

    protected override string Filter => "FullyQualifiedName~.SetUps.";

    protected override IReadOnlyDictionary<string, string> Variables { get; } =
        new Dictionary<string, string> { ["SCENARIO_SEED"] = seed.ToString(CultureInfo.InvariantCulture) };

    /// <summary>Checks that each test of a run has found what it finds alone, and that no teardown has failed.</summary>
    public static void Check(SuiteRun run, string prefix, int testCount)
    {
        ArgumentNullException.ThrowIfNull(run);
        var results = run.Results.Where(result => result.Key.StartsWith(prefix, StringComparison.Ordinal)).ToList();
        Assert.Empty(results.Where(result => result.Value.Outcome != "Passed").Select(result => $"{result.Key}: {result.Value.Message}"));
        Assert.Equal(testCount, results.Count);
        Assert.DoesNotContain("the teardown finds what the set-up wrote", run.Output, StringComparison.Ordinal);
    }

    /// <summary>Runs the classes, and checks their tests and teardowns.</summary>
    public async Task CheckAsync(int testCount)
    {
        try
        {
            await InitializeAsync();
            Check(this, "SetUpOf", testCount);
            Assert.True(ExitCode == 0, Output);
        }
        finally
        {
            await DisposeAsync();
        }
    }
}
