using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Tests.TestBeds;

public sealed class PoolSchedulerTests
{
    [Fact]
    [Slow]
    public void Every_class_ends_on_servers_that_it_may_use_and_the_limits_hold()
    {
        var seenCommands = new HashSet<Type>();
        for (var seed = 0; seed < Matrix.Choose(usual: 500, inMatrix: 20_000); seed++)
        {
            var simulation = new PoolSimulation(seed);

            var failure = Record.Exception(simulation.Run);

            Assert.True(failure is null, $"Seed {seed}: {failure}");
            seenCommands.UnionWith(simulation.SeenCommands);
        }

        Assert.Empty(typeof(PoolCommand).GetNestedTypes().Except(seenCommands));
    }

    [Fact]
    public void A_class_that_may_await_exceeds_the_pool_only_after_a_stall()
    {
        var scheduler = new PoolScheduler(maxIdle: int.MaxValue, () => long.MaxValue);
        var first = new PoolSimulation.Member(kind: 0, poolSize: 1);
        Start(scheduler, first);
        first.BeginLease();

        Assert.IsType<PoolCommand.WakeAfter>(Assert.Single(Request(scheduler, kind: 0)));
        Assert.Contains(scheduler.Handle(new PoolEvent.TimePassed(), TimeSpan.FromMinutes(1)), command => command is PoolCommand.Start);
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public void The_idle_limit_spares_shared_data_and_explains_a_restart(bool keepsTestData, int stopCount)
    {
        var scheduler = new PoolScheduler(maxIdle: 0, () => long.MaxValue);
        var request = Start(scheduler, new PoolSimulation.Member(kind: 1, poolSize: 1) { KeepsTestData = keepsTestData });
        scheduler.Handle(new PoolEvent.Released(request, MustStop: false), TimeSpan.Zero);

        Assert.Equal(stopCount, Request(scheduler, kind: 3).OfType<PoolCommand.Start>().Single().StopFirst.Count);
        Assert.Equal(stopCount, Request(scheduler, kind: 1).OfType<PoolCommand.Warn>().Count());
    }

    private static PoolRequest CreateRequest(IPoolMember member) =>
        new(member, new RequestingClass { CanShare = _ => false, BlocksWorker = true, MayAwait = true });

    private static IReadOnlyList<PoolCommand> Request(PoolScheduler scheduler, int kind) =>
        scheduler.Handle(new PoolEvent.Requested(CreateRequest(new PoolSimulation.Member(kind, poolSize: 1))), TimeSpan.Zero);

    private static PoolRequest Start(PoolScheduler scheduler, IPoolMember member)
    {
        var request = CreateRequest(member);
        scheduler.Handle(new PoolEvent.Requested(request), TimeSpan.Zero);
        scheduler.Handle(new PoolEvent.Started(member), TimeSpan.Zero);
        scheduler.Handle(new PoolEvent.Prepared(member), TimeSpan.Zero);
        return request;
    }
}
