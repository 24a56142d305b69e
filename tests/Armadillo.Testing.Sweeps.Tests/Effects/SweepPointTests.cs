namespace Armadillo.Testing.Sweeps.Tests.Effects;

public sealed class SweepPointTests
{
    [Fact]
    public void Three_parallel_effects_are_tried_in_every_combination()
    {
        List<RecordedEffect> effects = [Create("a"), Create("b"), Create("c")];
        foreach (var effect in effects)
        {
            effect.Overlaps.UnionWith(effects.Select(other => other.Id).Except([effect.Id]));
        }

        var states = SweepPoint.ForCrashes(effects)
            .Select(point => string.Concat(effects.Select(effect => effect.Id).Except(point.Without).Select(id => id.Name)));

        Assert.Equal(["a", "ab", "abc", "ac", "b", "bc", "c"], states.Distinct().Order(StringComparer.Ordinal));
    }

    [Fact]
    public void An_effect_that_waits_for_the_one_before_has_one_point_unless_a_caller_got_a_response_in_between()
    {
        List<RecordedEffect> effects =
            [Create("a"), Create("a", number: 2), Create("b") with { FollowsResponse = true }, Create("b", server: "other")];

        Assert.Equal(
            ["without a", "after a", "after a #2", "without b to db", "after b to db", "after b to other"],
            SweepPoint.ForCrashes(effects).Select(point => point.Id));
    }

    private static RecordedEffect Create(string name, int number = 1, string server = "db") =>
        new(new EffectId(server, name, number), new RequestPattern(server, name, name));
}
