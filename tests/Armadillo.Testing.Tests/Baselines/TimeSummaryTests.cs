using System.Diagnostics;
using Armadillo.Testing.Hints;
using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Baselines;

public sealed class TimeSummaryTests
{
    [Fact]
    public void A_run_whose_resets_were_slow_gets_the_cause_the_time_and_the_remedy()
    {
        var lines = Describe(resetCount: 40, slowCount: 40, secondsEach: 0.6);

        Assert.Equal(["[Shop] 40 of 40 resets were slow (24 s), because the schema changed. Add the line."], lines);
    }

    [Theory]
    [InlineData(40, 0, 0)]
    [InlineData(4, 4, 0.3)]
    [InlineData(100, 10, 1)]
    [InlineData(1, 1, 5)]
    public void A_few_slow_resets_or_a_few_seconds_are_not_worth_a_line(int resetCount, int slowCount, double secondsEach) =>
        Assert.Empty(Describe(resetCount, slowCount, secondsEach));

    [Theory]
    [InlineData(20, "3 equal topologies were started (6 s), because each class has servers of its own. To share them, set Tests:Sharing")]
    [InlineData(40, null)]
    public void Equal_starts_that_take_over_a_quarter_of_a_run_get_the_setting_that_shares_them(int runSeconds, string? expected)
    {
        var summary = new TimeSummary();
        using var services = new ServiceCollection().AddArmadillo().BuildServiceProvider();
        var testBed = new TestBed(typeof(FileSystem), services, new FileSpec(), admission: null, reports: null!);
        var identity = new FixtureIdentity(this, testBed, new ServiceRegistrations([], []), createsData: false, static () => true);
        foreach (var (begin, end) in ((int, int)[])[(0, 4), (4, 8), (5, 10)])
        {
            summary.EqualStarts.Add(new(identity), isReset: true, begin * Stopwatch.Frequency, end * Stopwatch.Frequency);
        }

        var lines = summary.Describe(TimeSpan.FromSeconds(runSeconds));

        Assert.Equal(expected is null ? [] : [$"[TimeSummaryTests] {expected} to EqualSpecs."], lines);
    }

    [Fact]
    public void Many_slow_resets_get_a_line_on_a_fast_machine_too() => Assert.StartsWith(
        "[Shop] 20 of 20 resets were slow (2 s)",
        Assert.Single(Describe(resetCount: 20, slowCount: 20, secondsEach: 0.1)),
        StringComparison.Ordinal);

    [Fact]
    public void Changes_of_different_tables_count_as_one_cause()
    {
        var summary = new TimeSummary();
        foreach (var table in "a b c a d".Split(' '))
        {
            summary.CountReset("Shop", TimeSpan.FromSeconds(1));
            summary.AddSlowReset("Shop", TimeLoss.OfSchemaChange($"the test changed {table}"), TimeSpan.FromSeconds(1));
        }

        Assert.Equal(
            ["[Shop] 5 of 5 resets were slow (5 s), because the test changed a, or made a similar change."],
            summary.Describe(TimeSpan.FromSeconds(6)));
    }

    [Fact]
    public void Restarts_between_classes_are_named_however_many_tests_each_class_has()
    {
        var line = Assert.Single(Describe(resetCount: 200, slowCount: 10, secondsEach: 1, TimeLoss.SchemaOfClass));

        Assert.Contains("the set-ups of classes changed the schema", line, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(40, 0, "[Shop] resets took 30% of the run (12.0 s), 9.0 s of that because table orders was reloaded. Seed less.")]
    [InlineData(10, 24, "[Shop] resets took 50% of the run (12.0 s), 9.0 s of that because table orders was reloaded. Seed less.")]
    [InlineData(48, 0, null)]
    [InlineData(10, 100, null)]
    public void Resets_that_take_over_a_quarter_of_a_run_get_their_largest_cost(int runSeconds, int parallelTestSeconds, string? expected)
    {
        var summary = new TimeSummary();
        summary.CountTest(TimeSpan.FromSeconds(parallelTestSeconds));
        summary.CountReset("Shop", TimeSpan.FromSeconds(3));
        summary.AddSlowReset("Shop", new TimeLoss("the schema changed", "Add the line."), TimeSpan.FromSeconds(3));
        for (var reset = 0; reset < 9; reset++)
        {
            summary.CountReset("Shop", TimeSpan.FromSeconds(1));
            summary.AddCost("Shop", new TimeLoss("table orders was reloaded", "Seed less."), TimeSpan.FromSeconds(1));
        }

        Assert.Equal(expected, summary.Describe(TimeSpan.FromSeconds(runSeconds)).SingleOrDefault());
    }

    [Fact]
    public async Task The_summary_names_the_cost_that_a_kit_has_reported()
    {
        await using var tests = new TestSeries<FileSystem>(() => new FileSystem());

        await tests.RunAsync(() => tests.Fixture.Files.Write("row-large"));
        tests.Run.TimeSummary.CountReset("FileSystem", FileBaseline.LargeRowTime);

        Assert.Contains("because row-large was deleted on files.", Assert.Single(tests.Run.DescribeTime()), StringComparison.Ordinal);

        // Otherwise the end of the run would print the line.
        tests.Run.TimeSummary.CountTest(10 * FileBaseline.LargeRowTime);
    }

    private static List<string> Describe(int resetCount, int slowCount, double secondsEach, TimeLoss? loss = null)
    {
        loss ??= new TimeLoss("the schema changed", "Add the line.");
        var summary = new TimeSummary();
        for (var reset = 0; reset < resetCount; reset++)
        {
            summary.CountReset("Shop", TimeSpan.FromSeconds(reset < slowCount ? secondsEach : 0));
            if (reset < slowCount)
            {
                summary.AddSlowReset("Shop", loss, TimeSpan.FromSeconds(secondsEach));
            }
        }

        return summary.Describe(runTime: TimeSpan.FromSeconds(60));
    }
}
