using Armadillo.Testing.Fixtures;

namespace Armadillo.Testing.Tests.Fixtures;

public sealed class SharingTests
{
    private static readonly SharingFacts _ofClass = new()
    {
        HasAdapter = true,
        Setting = TopologySharing.EqualSpecs,
        PoolSize = 2,
        BelongsToClass = true,
    };

    [Fact]
    public void Equal_fixtures_of_classes_are_pooled()
    {
        SharingFacts[] onOneTopology =
            [_ofClass with { PoolSize = 1 }, _ofClass with { TestsShareData = true }, _ofClass with { BelongsToClass = false }];

        Check(SharingMode.Pooled, [_ofClass, .. onOneTopology]);
        Assert.False(Sharing.Decide(_ofClass).IsPoolOfOne);
        Assert.All(onOneTopology, facts => Assert.True(Sharing.Decide(facts).IsPoolOfOne));
        Check(
            SharingMode.Own,
            _ofClass with { HasAdapter = false },
            _ofClass with { Setting = TopologySharing.Fixture },
            _ofClass with { Setting = TopologySharing.Fixture, IsStartedByCode = true },
            _ofClass with { Setting = TopologySharing.Test });
    }

    [Fact]
    public void The_servers_of_an_application_are_handed_on_or_its_own()
    {
        var web = _ofClass with { HasApplication = true, PoolSize = 1 };

        Check(SharingMode.HandedOn, web);
        Check(
            SharingMode.Own,
            web with { BelongsToClass = false },
            web with { BelongsToClass = false, ReusesApplication = true },
            web with { TestsShareData = true },
            web with { Setting = TopologySharing.Fixture });
    }

    private static void Check(SharingMode expected, params SharingFacts[] cases)
    {
        var decisions = Array.ConvertAll(cases, Sharing.Decide);
        Assert.All(decisions, decision => Assert.Equal(expected, decision.Mode));
        Assert.Distinct(decisions.Select(decision => decision.Reason));
    }
}
