using System.Globalization;

namespace Armadillo.Testing.SuiteRuns;

/// <summary>Runs one group of five classes from tests/scenarios/Pools/Limits.cs.</summary>
public sealed class PoolLimitRun(string project, string group, int poolSize, params string[] settings) : SuiteRun(project)
{
    public override TestPlatform Platform => TestPlatform.VSTest with { Settings = [.. TestPlatform.VSTest.Settings, .. settings] };

    protected override string Filter => $"FullyQualifiedName~.Pools.Limits.{group}";

    protected override IReadOnlyDictionary<string, string> Variables { get; } = new Dictionary<string, string>
    {
        ["ARMADILLO_TESTS__POOL_SIZE"] = poolSize.ToString(CultureInfo.InvariantCulture),
        ["ARMADILLO_TESTS__RESERVED_MEMORY_PER_INSTANCE"] = "0",
        ["SCENARIO_PARALLEL"] = "yes",
    };

    /// <summary>Checks that all tests pass, and that none has seen more running topologies than given.</summary>
    public async Task CheckAsync(int maxRunning)
    {
        try
        {
            await InitializeAsync();

            Assert.True(ExitCode == 0, Output);
            var counts = Directory.GetFiles(Root, "*.running").Select(File.ReadAllText).ToList();
            Assert.Equal(10, counts.Count);
            Assert.All(counts, count => Assert.InRange(int.Parse(count, CultureInfo.InvariantCulture), 1, maxRunning));
            Assert.Empty(GetCommandLines(Root));
        }
        finally
        {
            await DisposeAsync();
        }
    }
}
