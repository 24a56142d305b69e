namespace Armadillo.Testing.SuiteSweeps.Tests;

/// <summary>Sweeps a suite that ignores the time of the last visit already.</summary>
public sealed class IgnoreOfferTests(IgnoreOfferTests.FirstRun run) : IClassFixture<IgnoreOfferTests.FirstRun>
{
    [Theory]
    [InlineData("passed | GET /visit/stock")]
    [InlineData("server error | GET /visit/export")]
    [InlineData("server error | POST /mapped/export")]
    public void A_route_that_writes_only_ignored_data_is_swept_for_its_responses(string start) =>
        Assert.True(run.Rows.Exists(row => row.StartsWith(start, StringComparison.Ordinal)), run.Output);

    [Fact]
    public async Task The_offered_line_cures_its_finding_and_keeps_the_earlier_entries()
    {
        var line = run.Output.Split('\n', StringSplitOptions.TrimEntries)
            .First(text => text.StartsWith("\"SweepIgnore", StringComparison.Ordinal));
        var next = new ConfiguredRun(line, "lost-responses", "POST /stamped;POST /visit/beans");
        try
        {
            await next.InitializeAsync();

            Assert.Equal("\"SweepIgnore\": [\"people.seen\", \"people.stamp\"]", line);
            Assert.True(next.ExitCode == 0, next.Output);
            Assert.Equal(["passed", "passed"], next.Rows.Select(row => row.Split(" | ")[0]));
        }
        finally
        {
            await next.DisposeAsync();
        }
    }

    public sealed class FirstRun()
        : ConfiguredRun("\"SweepIgnore\": [\"people.seen\"]", "races,lost-responses", "GET *;POST /mapped/export;POST /stamped");

    /// <summary>A run with one line in its armadillo.json.</summary>
    public class ConfiguredRun(string line, string sweep, string routes) : SweptRun("Armadillo.Testing.XunitV3.SuiteScenarios", sweep)
    {
        protected override string Filter => "FullyQualifiedName~Scenarios.Habits";

        protected override string Routes => routes;

        protected override IReadOnlyDictionary<string, string> Variables
        {
            get
            {
                var path = Path.Combine(Root, "armadillo.json");
                File.WriteAllText(path, $"{{ {line} }}");
                return new Dictionary<string, string>(base.Variables) { ["ARMADILLO_CONFIG"] = path };
            }
        }
    }
}
