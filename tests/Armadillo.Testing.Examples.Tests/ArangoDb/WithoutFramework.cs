using Armadillo.Testing;
using Armadillo.Testing.ArangoDb;
using Microsoft.Extensions.DependencyInjection;

namespace Examples.ArangoDb.WithoutFramework;

public sealed class StartTests
{
    [Fact]
    public async Task One_registration_starts_a_configured_cluster()
    {
        #region docs/start/concepts.md
        await using var services = new ServiceCollection().AddArangoDb().BuildServiceProvider();
        var spec = services.GetConfiguredSpec<ClusterSpec>() with { Coordinators = 2 };
        await using var cluster = await services.GetRequiredService<IArangoStarter>().StartAsync(spec);
        await cluster.Coordinators[0].KillAsync();
        Console.WriteLine((await cluster.Coordinators[1].QueryAsync("RETURN 1"))[0]);
        #endregion

        Assert.Equal([InstanceState.Stopped, InstanceState.Running], cluster.Coordinators.Select(server => server.State));
    }
}
