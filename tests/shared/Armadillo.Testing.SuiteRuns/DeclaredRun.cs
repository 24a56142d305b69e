namespace Armadillo.Testing.SuiteRuns;

/// <summary>Runs the suite of tests/scenarios/Declared with one framework.</summary>
public sealed class DeclaredRun(string framework, TestPlatform platform, IReadOnlyList<string> arguments)
    : SuiteRun($"Armadillo.Testing.{framework}.DeclaredScenarios", arguments)
{
    public override TestPlatform Platform => platform;

    public static async Task CheckAsync(string framework, TestPlatform platform, string? collectorPath = null)
    {
        string[] arguments =
            collectorPath is null ? [] : ["--collect", "Code Coverage;Format=cobertura", "--test-adapter-path", collectorPath];
        var run = new DeclaredRun(framework, platform, arguments);
        try
        {
            await run.InitializeAsync();

            ClassSetUpRun.Check(run, "Declares", testCount: 11);
            Assert.Contains(
                "[assembly: AssemblyWideFixture(typeof(ShelfFixture))]", run["Undeclared.Uses_it"].Message, StringComparison.Ordinal);
            Assert.Empty(GetCommandLines(run.Root));
            if (collectorPath is not null)
            {
                var report = Directory.GetFiles(run.Root, "*.cobertura.xml", SearchOption.AllDirectories)[0];
                Assert.Contains("DeclaresPlays", await File.ReadAllTextAsync(report), StringComparison.Ordinal);
            }
        }
        finally
        {
            await run.DisposeAsync();
        }
    }
}
