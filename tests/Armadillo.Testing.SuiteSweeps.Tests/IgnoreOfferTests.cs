namespace Armadillo.Testing.SuiteSweeps.Tests;

/// <summary>Sweeps a suite that ignores the time of the last visit already.</summary>
public sealed class IgnoreOfferTests(IgnoreOfferTests.ConfiguredRun run) : IClassFixture<IgnoreOfferTests.ConfiguredRun>
{
    [Theory]
    [InlineData("passed | GET /visit/stock")]
    [InlineData("server error | GET /visit/export")]
    [InlineData("server error | POST /mapped/export")]
    public void A_route_that_writes_only_ignored_data_is_swept_for_its_responses(string start) =>
        Assert.True(run.Rows.Exists(row => row.StartsWith(start, StringComparison.Ordinal)), run.Output);

    [Fact]
    public void The_offered_line_keeps_the_earlier_entries() => Assert.Equal(
        "\"SweepIgnore\": [\"people.seen\", \"people.stamp\"]",
        run.Output.Split('\n', StringSplitOptions.TrimEntries).First(text => text.StartsWith("\"SweepIgnore", StringComparison.Ordinal)));

    public sealed class ConfiguredRun() : ProgramRun("races,lost-responses", "*.Habits.Only_visits_or_stamps")
    {
        protected override string Routes => "GET *;POST /mapped/export;POST /stamped";

        protected override IReadOnlyDictionary<string, string> Variables
        {
            get
            {
                var path = Path.Combine(Root, "armadillo.json");
                File.WriteAllText(path, """{ "SweepIgnore": ["people.seen"] }""");
                return new Dictionary<string, string>(base.Variables) { ["ARMADILLO_CONFIG"] = path };
            }
        }
    }
}
