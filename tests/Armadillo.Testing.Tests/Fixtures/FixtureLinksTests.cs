using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.Tests.Fixtures;

public sealed class FixtureLinksTests
{
    [Theory]
    [InlineData(typeof(AsksForFaults), true)]
    [InlineData(typeof(AsksForNothing), false)]
    [InlineData(typeof(SharesItsFixture), true)]
    public async Task A_fixture_has_links_if_a_class_that_can_get_it_asks_for_faults(Type testClass, bool hasLinks)
    {
        await using var tests = new TestSeries<Idler>(() => new("127.0.0.1"));

        await tests.RunAsync(() => AssertLinksAsync(tests.Fixture, hasLinks), [tests.Fixture], testClass);
    }

    [Fact]
    public async Task A_server_that_cannot_have_links_starts_without_them()
    {
        await using var tests = new TestSeries<Idler>(() => new("127.0.0.2"));

        await tests.RunAsync(() => AssertLinksAsync(tests.Fixture, hasLinks: false), [tests.Fixture], typeof(AsksForFaults));
    }

    private static Task AssertLinksAsync(Idler fixture, bool hasLinks)
    {
        Assert.Equal(hasLinks, fixture.Topology.Plan.Spec.AllowLinkFaults);
        return Task.CompletedTask;
    }

    internal sealed record AsksForFaults(Idler Fixture, IFaults Faults) : IClassFixture<Idler>;

    internal sealed record AsksForNothing(Idler Fixture) : IClassFixture<Idler>;

    internal sealed record SharesItsFixture(Idler Fixture);

    internal sealed class Idler(string listenAddress) : TopologyFixture<IdlerSpec>
    {
        protected override IdlerSpec Configure(IdlerSpec spec) => spec with { ListenAddress = listenAddress };
    }

    internal sealed record IdlerSpec : ITopologySpec
    {
        public static bool SharesEqualServers => true;

        public string ListenAddress { get; init; } = "";

        public TopologySpec ToTopologySpec() => new()
        {
            Name = "idler",
            ListenAddress = ListenAddress,
            Instances = [Shells.Shell("idler", "exec sleep 1000") with { Readiness = Condition.Launched }],
        };
    }
}
