using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Baselines;

/// <summary>Released kits may use <c>WithState</c>, which the built-in ones no longer do.</summary>
[Slow]
public sealed class KitStateTests
{
    [Fact]
    public async Task State_is_remembered_once_and_restored_after_each_test_also_on_a_server_that_was_killed()
    {
        await using var tests = new TestSeries<CounterFixture>(() => new CounterFixture());

        await tests.RunAsync(() => tests.Fixture.GetServer<Counter>().Value = 5);
        await tests.RunAsync(() =>
        {
            var counter = tests.Fixture.GetServer<Counter>();
            Assert.Equal(1, counter.Value);
            counter.Value = 6;
            return counter.Instance.KillAsync();
        });

        var last = tests.Fixture.GetServer<Counter>();
        Assert.Equal((1, 1), (last.Value, last.Remembered.Count));
    }

    private sealed class CounterFixture : TopologyFixture<CounterSpec>;

    private sealed class Counter(Instance instance)
    {
        public Instance Instance => instance;

        public int Value { get; set; } = 1;

        public List<int> Remembered { get; } = [];
    }

    private sealed record CounterSpec : ITopologySpec
    {
        public TopologySpec ToTopologySpec() => new ServerSpec("sleep", "1000").ToTopologySpec() with { Source = this };

        public void AddServices(IServiceCollection services) => services
            .AddKit<CounterSpec, Counter>((_, topology, _) => new Counter(topology.Instances[0]))
            .WithState(
                counter => counter.Instance,
                (counter, token) => Task.Run(() => counter.Remembered.Add(counter.Value), token),
                (counter, token) => Task.Run(() => { counter.Value = counter.Remembered[0]; }, token));
    }
}
