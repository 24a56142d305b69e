using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Tests.TestBeds;

public sealed class PoolSchedulerTests
{
    [Fact]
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
}
