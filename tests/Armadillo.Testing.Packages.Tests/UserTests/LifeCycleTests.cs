using Armadillo.Testing.ArangoDb;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace LifeCycleTests;

public abstract class Counter(bool hasOneInstance)
{
    private int _count;

    [Test]
    public void It_counts([Values(1, 2)] int number) => Assert.That(++_count, Is.EqualTo(hasOneInstance ? number : 1));
}

public sealed class Plain() : Counter(hasOneInstance: true);

[TopologyTests(SharesFixtures = true)]
public sealed class WithFixture(SingleServerFixture fixture) : Counter(hasOneInstance: true)
{
    [Test]
    public void The_line_selects_level_2() => Assert.That(
        fixture.Services.GetRequiredService<IOptions<TestOptions>>().Value.AfterCrash, Is.EqualTo(CrashBehavior.FreshTopology));
}

[TopologyTests(SharesFixtures = true)]
public sealed class WithServer(SingleServerFixture fixture, ArangoServer server) : Counter(hasOneInstance: false);

[TopologyTests(SharesFixtures = true), FixtureLifeCycle(LifeCycle.SingleInstance)]
public sealed class WithAttribute(SingleServerFixture fixture, ArangoServer server) : Counter(hasOneInstance: true);

[TopologyTests(SharesFixtures = true)]
public sealed class WithOneTimeSetUp(SingleServerFixture fixture, ArangoServer server) : Counter(hasOneInstance: true)
{
    [OneTimeSetUp]
    public void Check() => Assert.That(server, Is.SameAs(fixture.Server));
}
