using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Baselines;

public sealed class OnResetTests
{
    [Fact]
    public async Task The_method_follows_each_test_and_each_requested_reset()
    {
        await using var tests = new TestSeries<WithFake>(() => new WithFake());

        await tests.RunAsync(() => Assert.Empty(tests.Fixture.Resets));
        await tests.RunAsync(async () =>
        {
            Assert.Single(tests.Fixture.Resets);
            await tests.Fixture.ResetAsync();
        });

        Assert.Equal(3, tests.Fixture.Resets.Count);
    }

    [Fact]
    public async Task An_exception_fails_only_the_test_that_it_follows()
    {
        await using var tests = new TestSeries<WithFake>(() => new WithFake { FailsOnce = true });

        var (_, problems) = await tests.TryRunAsync(() => Task.CompletedTask, [tests.Fixture]);
        await tests.RunAsync(() => { });

        Assert.Contains("WithFake.OnResetAsync threw FormatException", Assert.Single(problems).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Tests_that_share_their_data_keep_their_fakes_too()
    {
        await using var tests = new TestSeries<WithFake>(() => new WithFake { TestsShareData = true });

        await tests.RunAsync(() => { });

        Assert.Empty(tests.Fixture.Resets);
    }

    [Fact]
    public async Task A_test_leaves_the_fakes_of_an_equal_fixture_alone()
    {
        await using var tests = new TestSeries<WithFake>(() => new WithFake());
        await using var other = tests.Create(() => new WithFake());

        var topologies = new HashSet<Topology>();
        await tests.RunAsync(() => Task.FromResult(topologies.Add(other.Topology)), [other]);
        await tests.RunAsync(() => { topologies.Add(tests.Fixture.Topology); });

        Assert.Equal((1, 1, 1), (topologies.Count, other.Resets.Count, tests.Fixture.Resets.Count));
    }

    private sealed class WithFake() : ServerFixture("sleep", "1000")
    {
        public List<Topology> Resets { get; } = [];

        public bool FailsOnce { get; init; }

        protected override void ConfigureServices(IServiceCollection services) => services.Configure<TestOptions>(
            static options => (options.Sharing, options.PoolSize, options.FailureBundles) = (TopologySharing.EqualSpecs, 1, false));

        protected override Task OnResetAsync(CancellationToken cancellationToken)
        {
            Resets.Add(Topology);
            return FailsOnce && Resets.Count == 1 ? throw new FormatException() : Task.CompletedTask;
        }
    }
}
