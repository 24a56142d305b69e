using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.ArangoDb.Tests.Deployments;

/// <summary>One service provider starts a cluster, and another uses it as an existing deployment.</summary>
public sealed class RunningDeploymentTests(SharedCluster shared) : IClassFixture<SharedCluster>, IAsyncLifetime
{
    private readonly Lab _lab = new();

    private Uri Address => shared.Cluster.Coordinators[0].Endpoint;

    private Uri AddressWithLogin => shared.Cluster.Coordinators[0].GetAddressWithLogin();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _lab.DisposeAsync().AsTask();

    [Fact]
    public async Task With_the_secret_everything_works_except_control_of_the_processes()
    {
        var secret = Path.Combine(shared.Cluster.Topology.Workspace.Directory, "jwt-secret");
        var cluster = await _lab.Starter.StartAsync(new ClusterSpec { Arangod = Arangod.FromAddress(Address), JwtSecretFile = secret });

        Assert.Equal(shared.Cluster.Servers.Select(s => s.Id).Order(), cluster.Servers.Select(s => s.Id).Order());
        await cluster.WaitUntilHealthyAsync();
        await cluster.Agency.SetAsync("arango/Testing/deployment", "used");
        Assert.Equal("used", (await shared.Cluster.Agency.ReadAsync("arango/Testing/deployment"))!.ToString());
        await using (await cluster.ResignLeadershipAsync(cluster.DbServers[0]))
        {
            Assert.DoesNotContain(await cluster.GetAllShardsAsync(default), shard => shard.Leader == cluster.DbServers[0]);
        }

        var skip = await Assert.ThrowsAsync<TestSkippedException>(() => cluster.DbServers[0].KillAsync());
        Assert.Contains("dbserver-1 is external; kill is not possible", skip.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<TestSkippedException>(() => cluster.Faults.IsolateAsync(cluster.DbServers[0]));
        await cluster.DisposeAsync();
        Assert.All(shared.Cluster.Servers, server => Assert.Equal(InstanceState.Running, server.State));
        await shared.Cluster.WaitUntilHealthyAsync();
    }

    [Fact]
    [Slow]
    public async Task Databases_that_others_create_during_a_test_are_kept()
    {
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        await using var deployment = new DeploymentFixture(AddressWithLogin, _lab.Root);
        await ((ITopologyFixture)deployment).StartAsync();
        var scope = await run.BeginAsync(new FakeTest("looks"), typeof(object), [deployment], []);
        var other = shared.Cluster.Coordinators[0];
        Assert.Equal(201, (await other.SendAsync(HttpMethod.Post, "/_api/database", new JsonObject { ["name"] = "others" })).Status);

        Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));

        Assert.Equal(200, (await other.SendAsync(HttpMethod.Delete, "/_api/database/others")).Status);
    }

    [Fact]
    public async Task With_a_user_only_the_coordinators_are_available()
    {
        var address = AddressWithLogin;
        await using var cluster = await _lab.Starter.StartAsync(new ClusterSpec { Arangod = Arangod.FromAddress(address) });

        Assert.Single(cluster.Servers);
        Assert.Equal(ArangoRole.Coordinator, cluster.Servers[0].Role);
        Assert.Contains(await cluster.GetHealthAsync(), server => server.Role == "DBServer");
        Assert.Contains("needs the JWT secret", (await Assert.ThrowsAsync<TestSkippedException>(() => cluster.Agency.ReadAsync("arango"))).Message, StringComparison.Ordinal);
    }

    [Fact]
    [Slow]
    public async Task A_user_is_logged_in_again_before_the_token_expires()
    {
        await using var server = await _lab.Starter.StartAsync(Lab.SingleServer with { Options = StartupOptions.None.With("server.session-timeout", "6") });
        await using var deployment = await _lab.Starter.StartAsync(
            new SingleServerSpec { Arangod = Arangod.FromAddress(server.Server.GetAddressWithLogin()) });
        using var old = new HttpClient { BaseAddress = server.Server.Endpoint, DefaultRequestHeaders = { Authorization = new AuthenticationHeaderValue("bearer", deployment.Token) } };

        while (await GetStatusAsync(old) == HttpStatusCode.OK)
        {
            await Task.Delay(50);
        }

        Assert.Equal(HttpStatusCode.OK, await GetStatusAsync(deployment.Server.HttpClient));

        static async Task<HttpStatusCode> GetStatusAsync(HttpClient client)
        {
            using var answer = await client.GetAsync(new Uri("/_api/version", UriKind.Relative));
            return answer.StatusCode;
        }
    }

    [Fact]
    public async Task Errors_name_the_deployment_without_its_password()
    {
        var wrong = await Assert.ThrowsAsync<SpecException>(() => StartAsync(new UriBuilder(Address) { UserName = "root", Password = "s3cret" }.Uri));
        var missing = await Assert.ThrowsAsync<SpecException>(() => StartAsync(new Uri("http://root:s3cret@127.0.0.1:1")));
        var other = await Assert.ThrowsAsync<SpecException>(
            () => _lab.Starter.StartAsync(new SingleServerSpec { Arangod = Arangod.FromAddress(AddressWithLogin) }));

        Assert.Contains("/_open/auth: status 401", wrong.Message, StringComparison.Ordinal);
        Assert.Contains($"The deployment at {Address}", wrong.Message, StringComparison.Ordinal);
        Assert.Contains("http://127.0.0.1:1/", missing.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("s3cret", wrong + missing.ToString(), StringComparison.Ordinal);
        Assert.Contains("has the role COORDINATOR, but the tests need one with the role SINGLE", other.Message, StringComparison.Ordinal);
    }

    private sealed class DeploymentFixture(Uri address, string root) : ClusterFixture
    {
        protected override ClusterSpec Configure(ClusterSpec spec) => new() { Arangod = Arangod.FromAddress(address) };

        protected override void ConfigureServices(IServiceCollection services) => services.Configure<ArmadilloOptions>(options => options.RootDirectory = root);
    }

    private Task<ArangoCluster> StartAsync(Uri address) => _lab.Starter.StartAsync(new ClusterSpec { Arangod = Arangod.FromAddress(address) });
}
