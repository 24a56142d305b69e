namespace Armadillo.Testing.SuiteRuns;

/// <summary>Runs the suite of tests/scenarios/Declared with one framework, as on a system other than Linux.</summary>
public sealed class DeclaredRun(string framework, TestPlatform platform, IReadOnlyList<string> arguments)
    : SuiteRun($"Armadillo.Testing.{framework}.DeclaredScenarios", arguments)
{
    public override TestPlatform Platform => platform with { Settings = [] };

    protected override IReadOnlyDictionary<string, string> Variables { get; } =
        new Dictionary<string, string> { ["TEST_ARMADILLO_AS_ON_OTHER_SYSTEMS"] = "yes" };

    /// <returns>What the run wrote.</returns>
    public static async Task<string> CheckAsync(string framework, TestPlatform platform, string? collectorPath = null)
    {
        string[] arguments =
            collectorPath is null ? [] : ["--collect", "Code Coverage;Format=cobertura", "--test-adapter-path", collectorPath];
        var run = new DeclaredRun(framework, platform, arguments);
        try
        {
            await File.WriteAllTextAsync(Path.Combine(run.Root, "global.json"), platform.GlobalJson);
            await run.InitializeAsync();

            ClassSetUpRun.Check(run, "Declares", testCount: 11);
            Assert.Contains(
                "[assembly: AssemblyWideFixture(typeof(ShelfFixture))]", run["Undeclared.Uses_it"].Message, StringComparison.Ordinal);
            run.AssertShownOnce("[shelf] warning: from a start");
            run.AssertShownOnce("[shelf] warning: from a test, with {0} and größer");
            Assert.Empty(GetCommandLines(run.Root));
            if (collectorPath is not null)
            {
                var report = Directory.GetFiles(run.Root, "*.cobertura.xml", SearchOption.AllDirectories)[0];
                Assert.Contains("DeclaresPlays", await File.ReadAllTextAsync(report), StringComparison.Ordinal);
            }

            return run.Output;
        }
        finally
        {
            await run.DisposeAsync();
        }
    }

    private void AssertShownOnce(string line) => Assert.True(Output.Split(line).Length == 2, $"Expected '{line}' once in:\n{Output}");
}
