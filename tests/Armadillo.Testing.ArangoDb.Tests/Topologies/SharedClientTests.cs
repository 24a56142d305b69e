using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Topologies;

/// <summary>The conditions of all topologies in a service container send their requests with one client.</summary>
public sealed class SharedClientTests
{
    [Fact]
    public async Task A_server_starts_after_another_program_was_checked_over_HTTP()
    {
        await using var lab = new Lab();
        var silent = new ServerSpec("sh", "-c", "exec sleep 1000", "{port}") { Readiness = Condition.Launched };
        await using var other = await lab.TopologyStarter.StartAsync(silent);
        var asked = Condition.When("it was asked", async (context, cancellationToken) =>
        {
            var address = new Uri($"http://{other.Instances[0].Address}/");
            await Assert.ThrowsAsync<HttpRequestException>(() => context.Http.GetAsync(address, cancellationToken));
            return (true, "");
        });
        await other.WaitAsync(asked, TimeSpan.FromMinutes(1));

        await using var single = await lab.Starter.StartAsync(Lab.SingleServer);

        Assert.Equal(200, (await single.Server.SendAsync(HttpMethod.Get, "/_api/version")).Status);
    }
}
