namespace Armadillo.Testing.SuiteSweeps.Tests;

public class HabitRun() : ProgramRun("lost-responses", "*.Habits.Sends")
{
    /// <summary>An entry as earlier releases have written it.</summary>
    protected override string Accepted => """
        [{ "route": "PUT /jar", "sweep": "lost-responses", "finding": "WrongData with 500; jars has a change of beans too many",
           "reason": "The form saves again." }]
        """;

    public string GetVerdict(string route) =>
        Rows.Select(row => row.Split(" | ")).FirstOrDefault(cells => cells[1] == route)?[0] ?? Output;
}

/// <summary>The same run with the lines that its report offers.</summary>
public sealed class QuietHabitRun : HabitRun
{
    protected override string Routes => "POST /visit/notes;POST /visit/purchases;POST /logged;POST /stamped;PUT /jar";

    protected override string Accepted => "[]";

    protected override IReadOnlyDictionary<string, string> Variables => new Dictionary<string, string>(base.Variables)
    {
        ["ARMADILLO_SWEEP_IGNORE"] = "people.seen;journal;people.stamp;typo",
        ["ARMADILLO_SWEEP_CALLER_REPEATS"] = "true",
    };
}

/// <summary>Sweeps a suite with a database for each test, excluded sequences, a filter that notes visits, and a log of errors.</summary>
public sealed class HabitTests(HabitRun run, QuietHabitRun quiet) : IClassFixture<HabitRun>, IClassFixture<QuietHabitRun>
{
    [Theory]
    [InlineData("POST /visit/notes", "needs retry", "passed")]
    [InlineData("POST /visit/purchases", "wrong data", "wrong data")]
    [InlineData("POST /logged", "wrong data", "passed")]
    [InlineData("POST /stamped", "needs retry", "passed")]
    [InlineData("PUT /jar", "accepted", "needs retry")]
    public void The_offered_lines_remove_the_noise_and_keep_the_bug(string route, string before, string after) =>
        Assert.Equal((before, after), (run.GetVerdict(route), quiet.GetVerdict(route)));

    [Fact]
    public void A_read_that_a_worker_makes_only_once_is_no_finding() => Assert.Equal("passed", run.GetVerdict("POST /refresh"));

    [Fact]
    public void The_write_of_a_filter_is_one_finding_beside_the_bug_of_a_route()
    {
        Assert.Equal("needs retry", run.GetVerdict("POST /visit/beans"));
        Assert.Contains("has 4 findings", run.Output, StringComparison.Ordinal);
        Assert.Contains("one cause on 3 routes: write to people.seen", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void Only_bookkeeping_is_offered_to_be_ignored() => Assert.Equal(
        ["\"SweepIgnore\": [\"journal\"]", "\"SweepIgnore\": [\"people.seen\"]", "\"SweepIgnore\": [\"people.stamp\"]"],
        run.Output.Split('\n', StringSplitOptions.TrimEntries).Where(line => line.StartsWith("\"SweepIgnore", StringComparison.Ordinal))
            .Distinct().Order(StringComparer.Ordinal));

    [Fact]
    public void A_warning_fails_no_test() => Assert.Single(quiet.GetOutcomes("Habits.Sends"), outcome => outcome == "Failed");

    [Fact]
    public void The_report_names_what_was_ignored_and_what_has_matched_nothing()
    {
        Assert.Contains("this was not compared: people.seen, journal, people.stamp.", quiet.Output, StringComparison.Ordinal);
        Assert.Contains("SweepIgnore has typo, which nothing", quiet.Output, StringComparison.Ordinal);
    }
}
