using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Windows.Scenarios;

public sealed class PlainServer() : SystemFixture(Scenario.WebServer());

public sealed class FailureScenarios(PlainServer system) : IClassFixture<PlainServer>
{
    [Fact(Explicit = true)]
    public async Task Fail_after_the_server_has_logged_a_secret()
    {
        var web = system["web"];
        await SecretFile.WriteAsync(Path.Combine(web.Directories.Root, "key"), "made-up-secret-0123456789", default);
        await File.WriteAllTextAsync(Path.Combine(web.Directories.Root, "ordinary"), "Microsoft.Hosting.Lifetime[0]");
        await web.HttpClient.GetStringAsync("/log-key");
        await system.Topology.WaitAsync(Condition.LogLine("the key is"), web, TimeSpan.FromMinutes(1));

        Assert.Fail("It fails on purpose.");
    }
}
