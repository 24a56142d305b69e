using System.Diagnostics;
using Armadillo.Testing.Tests.Processes;
using Microsoft.Extensions.DependencyInjection;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Topologies;

public sealed class RequestLogTests() : TestsInDirectory("armadillo-tests-")
{
    [Fact]
    public async Task Requests_of_tests_are_recorded_and_those_of_probes_are_not()
    {
        await using var provider = CreateProvider();
        await using var topology = await provider.GetRequiredService<ITopologyStarter>().StartAsync(Topology(CreateServer(status: 503)));
        using var client = new HttpClient { BaseAddress = topology["web"].Endpoint };

        using var answer = await client.GetAsync("/orders?token=secret");

        var request = Assert.Single(topology.Parts.Requests.Requests);
        Assert.Equal(("web", "GET /orders?*", "503", true), (request.Instance, request.Text, request.Result, request.HasFailed));
        Assert.NotEqual(default, request.Duration);
    }

    [Fact]
    public async Task An_unauthorized_request_says_how_it_authenticated()
    {
        await using var provider = CreateProvider();
        await using var topology = await provider.GetRequiredService<ITopologyStarter>().StartAsync(Topology(CreateServer(status: 401)));
        using var client = new HttpClient { BaseAddress = topology["web"].Endpoint };

        (await client.GetAsync("/")).Dispose();
        client.DefaultRequestHeaders.Authorization = new("Bearer", "expired");
        (await client.GetAsync("/")).Dispose();

        Assert.Equal(
            ["401, sent without an Authorization header", "401, sent with a bearer token"],
            topology.Parts.Requests.Requests.Select(request => request.Result));
    }

    [Fact]
    public async Task Only_requests_to_the_servers_of_a_topology_get_a_trace_header()
    {
        await using var provider = CreateProvider();
        await using var topology = await provider.GetRequiredService<ITopologyStarter>().StartAsync(Topology(CreateServer(status: 200)));
        using var client = new HttpClient(new SocketsHttpHandler { ConnectCallback = (_, _) => throw new IOException("not connected") });
        using var ours = new HttpRequestMessage(HttpMethod.Get, topology["web"].Endpoint);
        using var foreign = new HttpRequestMessage(HttpMethod.Get, "http://127.0.0.1:9/");

        await Assert.ThrowsAsync<HttpRequestException>(() => client.SendAsync(ours));
        await Assert.ThrowsAsync<HttpRequestException>(() => client.SendAsync(foreign));

        var context = ActivityContext.Parse(Assert.Single(ours.Headers.GetValues("traceparent")), traceState: null);
        Assert.True(context.TraceFlags.HasFlag(ActivityTraceFlags.Recorded));
        Assert.False(foreign.Headers.Contains("traceparent"));
        Assert.True(Assert.Single(topology.Parts.Requests.Requests).HasFailed);
    }

    private static InstanceSpec CreateServer(int status) => Shell("web", "") with
    {
        Program = Workbench.MisbehaverPath,
        Arguments = context => ["--http", $"{context.Self.Port}", "--status", $"{status}"],
        Ports = [PortSpec.Main],
        Readiness = Condition.Http("/ready", new HttpConditionOptions { Status = null }),
    };

    private ServiceProvider CreateProvider() =>
        new ServiceCollection().AddArmadillo(options => options.RootDirectory = Root).BuildServiceProvider();
}
