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
        KitSharesServers = true,
    };

    [Fact]
    public void Equal_fixtures_of_classes_are_pooled()
    {
        Check(SharingMode.Pooled, _ofClass);
        Check(
            SharingMode.Shared,
            _ofClass with { PoolSize = 1 },
            _ofClass with { TestsShareData = true },
            _ofClass with { BelongsToClass = false });
        Check(
            SharingMode.Private,
            _ofClass with { HasAdapter = false },
            _ofClass with { Setting = TopologySharing.Fixture },
            _ofClass with { Setting = TopologySharing.Test });
    }

    [Fact]
    public void The_servers_of_an_application_are_handed_over_or_private()
    {
        var web = _ofClass with { HasApplication = true, PoolSize = 1 };

        Check(SharingMode.ApplicationHandover, web);
        Check(SharingMode.ReusedFixture, web with { BelongsToClass = false, ReusesApplication = true });
        Check(
            SharingMode.Private,
            web with { BelongsToClass = false },
            web with { TestsShareData = true },
            web with { Setting = TopologySharing.Fixture });
    }

    [Fact]
    public void A_fixture_that_code_starts_hands_over_only_the_data_of_its_baseline_application()
    {
        var started = _ofClass with { IsStartedByCode = true, Setting = TopologySharing.Fixture, HasBaselineApplication = true };

        Check(SharingMode.BaselineHandover, started);
        Check(
            SharingMode.Private,
            started with { HasBaselineApplication = false },
            started with { KitSharesServers = false },
            started with { BaselineCapturesState = true },
            started with { OverridesOnStarted = true },
            started with { TestsShareData = true },
            started with { ExcludesFromReset = true });
    }

    private static void Check(SharingMode expected, params SharingFacts[] cases)
    {
        var decisions = Array.ConvertAll(cases, Sharing.Decide);
        Assert.All(decisions, decision => Assert.Equal(expected, decision.Mode));
        Assert.Distinct(decisions.Select(decision => decision.Reason));
    }
}
