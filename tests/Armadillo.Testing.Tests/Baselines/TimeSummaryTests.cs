using Armadillo.Testing.TestBeds;
using Armadillo.Testing.TestLifetime.SetUps;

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

    [Fact]
    public void Restarts_between_classes_are_named_however_many_tests_each_class_has()
    {
        var line = Assert.Single(Describe(resetCount: 200, slowCount: 10, secondsEach: 1, SetUpAdvice.SlowSwitch));

        Assert.Contains("Tests:ClassSetUps=Shared", line, StringComparison.Ordinal);
    }

    private static List<string> Describe(int resetCount, int slowCount, double secondsEach, TimeLoss? loss = null)
    {
        loss ??= new TimeLoss("the schema changed", "Add the line.");
        var summary = new TimeSummary();
        for (var reset = 0; reset < resetCount; reset++)
        {
            summary.CountReset("Shop");
            if (reset < slowCount)
            {
                summary.AddSlowReset("Shop", loss, TimeSpan.FromSeconds(secondsEach));
            }
        }

        return summary.Describe();
    }
}
