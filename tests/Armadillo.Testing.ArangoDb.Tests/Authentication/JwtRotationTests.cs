using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.ArangoDb.Tests.Authentication;

public sealed class JwtRotationTests : IAsyncLifetime
{
    private readonly Lab _lab = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _lab.DisposeAsync().AsTask();

    [Fact]
    [Trait(Needs.Trait, Needs.Enterprise)]
    [Slow]
    public async Task Both_tokens_are_valid_until_the_rotation_is_complete_and_servers_start_with_the_new_secret()
    {
        await using var cluster = await _lab.Starter.StartAsync(Lab.Cluster with { Agents = 1, RotatableJwtSecret = true });
        var old = cluster.Token!;
        var client = cluster.DbServers[0].HttpClient;

        await using (await cluster.RotateJwtSecretAsync())
        {
            Assert.NotEqual(old, cluster.Token);
            Assert.All(cluster.Servers, server => Assert.Equal(HttpStatusCode.OK, GetStatus(server, old)));
            Assert.All(cluster.Servers, server => Assert.Equal(HttpStatusCode.OK, GetStatus(server, cluster.Token!)));
        }

        Assert.All(cluster.Servers, server => Assert.Equal(HttpStatusCode.Unauthorized, GetStatus(server, old)));
        Assert.All(cluster.Servers, server => Assert.Equal(HttpStatusCode.OK, GetStatus(server, cluster.Token!)));
        using var answer = await client.GetAsync("/_api/version");
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.Equal(cluster.Token, await File.ReadAllTextAsync(cluster.TokenFile!));
        await cluster.DbServers[0].RestartAsync();
        await cluster.WaitUntilHealthyAsync();
        await using var again = await cluster.RotateJwtSecretAsync();
        Assert.Equal(200, (await cluster.Coordinators[0].SendAsync(HttpMethod.Get, "/_api/version")).Status);
    }

    [Fact]
    [Trait(Needs.Trait, Needs.Enterprise)]
    public async Task The_next_test_has_the_secret_with_which_the_fixture_became_ready()
    {
        await using var tests = new TestSeries<RotatedAtStart>(() => new());
        var fixture = tests.Fixture;
        string? baseline = null;
        string? rotated = null;

        await tests.RunAsync(async () =>
        {
            baseline = fixture.Running.Token;
            await (await fixture.Running.RotateJwtSecretAsync()).UndoAsync();
            await fixture.Running.RotateJwtSecretAsync();
            rotated = fixture.Running.Token;
        });

        await tests.RunAsync(async () =>
        {
            Assert.Equal(baseline, fixture.Running.Token);
            Assert.Equal(HttpStatusCode.OK, GetStatus(fixture.Server, baseline!));
            Assert.Equal(HttpStatusCode.Unauthorized, GetStatus(fixture.Server, rotated!));
            using var response = await fixture.Server.HttpClient.GetAsync("/_api/version");
            Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        });
    }

    [Fact]
    public async Task The_error_names_the_property_that_rotation_requires()
    {
        await using var single = await _lab.Starter.StartAsync(Lab.SingleServer);

        Assert.Contains("Set RotatableJwtSecret", (await Assert.ThrowsAsync<InvalidOperationException>(() => single.RotateJwtSecretAsync())).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_user_who_logs_in_gets_a_token()
    {
        await using var single = await _lab.Starter.StartAsync(Lab.SingleServer);
        var user = new JsonObject { ["user"] = "ada", ["passwd"] = "engine" };
        Assert.Equal(201, (await single.Server.SendAsync(HttpMethod.Post, "/_api/user", user)).Status);

        var token = await single.Server.LogInAsync("ada", "engine");

        Assert.Equal(HttpStatusCode.OK, GetStatus(single.Server, token, "/_api/user/ada"));
        Assert.Contains("for ada at single-1: status 401", (await Assert.ThrowsAsync<ArangoRequestException>(() => single.Server.LogInAsync("ada", "wrong"))).Message, StringComparison.Ordinal);
    }

    private static HttpStatusCode GetStatus(ArangoServer server, string token, string path = "/_api/version")
    {
        using var client = LoopbackHttp.CreateClient();
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(server.Endpoint, path)) { Headers = { Authorization = new AuthenticationHeaderValue("bearer", token) } };
        using var answer = client.Send(request);
        return answer.StatusCode;
    }

    private sealed class RotatedAtStart : SingleServerFixture
    {
        public ArangoTopology Running => GetServer<ArangoTopology>();

        protected override SingleServerSpec Configure(SingleServerSpec spec) =>
            spec with { Arangod = Lab.TestedArangod, RotatableJwtSecret = true };

        protected override async Task OnStartedAsync(CancellationToken cancellationToken) =>
            await (await Running.RotateJwtSecretAsync(cancellationToken)).UndoAsync(cancellationToken);
    }
}
