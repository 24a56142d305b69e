using System.Diagnostics;

namespace Armadillo.Testing.Windows.Scenarios;

[AllowLinkFaults]
public sealed class LinkedServer() : SystemFixture(Scenario.WebServer());

public sealed class FaultScenarios(LinkedServer system, IFaults faults) : IClassFixture<LinkedServer>
{
    private Instance Web => system["web"];

    [Fact]
    public async Task A_suspended_server_responds_after_the_resume()
    {
        Task<string> response;
        await using (await faults.SuspendAsync(Web))
        {
            response = Web.HttpClient.GetStringAsync("/");
            using var process = Process.GetProcessById(Web.ProcessId!.Value);
            var suspensions = process.Threads.Cast<ProcessThread>().Select(thread => WindowsThread.CountSuspensions(thread.Id)).ToList();
            Assert.Contains(1, suspensions);
            Assert.DoesNotContain(0, suspensions);
            Assert.False(response.IsCompleted);
        }

        Assert.Equal("ok", await response);
    }

    [Fact]
    public async Task A_killed_server_comes_back()
    {
        await using (await faults.KillAsync(Web))
        {
            Assert.Equal(ProcessSignal.Kill, Web.LastExit?.Signal);
        }

        Assert.Equal("ok", await Web.HttpClient.GetStringAsync("/"));
    }

    [Fact]
    public async Task Connections_are_refused_until_the_fault_ends()
    {
        await using (await faults.RefuseConnectionsAsync(Web))
        {
            await Assert.ThrowsAsync<HttpRequestException>(GetWithNewConnectionAsync);
        }

        Assert.Equal("ok", await GetWithNewConnectionAsync());
    }

    [Fact]
    public async Task A_response_is_cut_off()
    {
        await using (await faults.CutAfterAsync(Web.Connections.Responses(), 10))
        {
            await Assert.ThrowsAsync<HttpRequestException>(GetWithNewConnectionAsync);
        }

        Assert.Equal("ok", await GetWithNewConnectionAsync());
    }

    private async Task<string> GetWithNewConnectionAsync()
    {
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        return await client.GetStringAsync($"http://{Web.Address}/");
    }
}
