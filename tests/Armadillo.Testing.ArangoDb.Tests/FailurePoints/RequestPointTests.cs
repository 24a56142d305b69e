using System.Net;
using System.Text.Json.Nodes;
using Armadillo.Conformance;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.RequestFailures;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.ArangoDb.Tests.FailurePoints;

/// <summary>Failure points at requests. The reference for each error is the one that the tested server gives by itself.</summary>
public sealed class RequestPointTests(RequestPointTests.Servers servers) : IClassFixture<RequestPointTests.Servers>
{
    private const string Update = """PATCH _api/document/orders/1 {"n":2}""";
    private const string Query = """POST _api/cursor {"query":"UPDATE '1' WITH { n: 2 } IN orders"}""";

    private TestDatabase Database => servers.Tests.Fixture.Server.Database;

    [Theory]
    [InlineData("""POST _api/document/orders {"_key":"1"}""")]
    [InlineData("""POST _api/cursor {"query":"INSERT { _key: '1' } INTO orders"}""")]
    [InlineData("""POST _api/document/orders [{"_key":"2"},{"_key":"1"},{"_key":"bad key"},{"_key":"3"}]""")]
    public Task A_violated_constraint_is_like_the_real_one(string request) => CompareAsync(
        request,
        Requests.Writing("orders").And(Requests.Matching(statement => statement.Values.Any(value => value.Text == "1"))),
        ArangoErrors.UniqueConstraint(),
        provokeAsync: static () => Task.CompletedTask);

    [Theory]
    [InlineData(Update)]
    [InlineData(Query)]
    public Task A_write_conflict_is_like_the_real_one(string request) => CompareAsync(
        request, Requests.Writing("orders"), ArangoErrors.WriteConflict, () => SendAsync("""PATCH _api/document/orders/1 {"n":1}"""));

    [Fact]
    public Task The_path_of_a_point_needs_no_name_of_its_database() => servers.Tests.RunAsync(async () =>
    {
        var point = await Database.FailurePoints.SetAsync(Requests.Http("POST", "/_api/cursor"), ArangoErrors.Unavailable);

        await SendAsync(Query);

        Assert.Equal(1, await point.CountHitsAsync());
    });

    [Fact]
    public Task The_request_for_a_token_is_the_login_and_belongs_to_no_database() => servers.Tests.RunAsync(async () =>
    {
        var fixture = servers.Tests.Fixture;
        await fixture.FailurePoints.SetAsync(Requests.Login, ArangoErrors.Unavailable.Once());

        await Database.QueryAsync("RETURN 1");
        await Assert.ThrowsAsync<ArangoRequestException>(() => fixture.Server.LogInAsync(Database.User, Database.Password));
        await Assert.ThrowsAsync<NotSupportedException>(() => Database.FailurePoints.SetAsync(Requests.Login, ArangoErrors.Unavailable));
    });

    [Fact]
    public Task A_point_selects_a_path_that_begins_with_the_version_of_the_API() => servers.Tests.RunAsync(async () =>
    {
        var point = await Database.FailurePoints.SetAsync(Requests.Http("POST", "/_api/cursor"), ArangoErrors.Unavailable);

        using var response = await Database.HttpClient.PostAsync($"/_arango/v0/_db/{Database.Name}/_api/cursor", new StringContent("{}"));

        Assert.Equal(1, await point.CountHitsAsync());
    });

    [Fact]
    [Trait(Needs.Trait, Needs.Emulator)]
    public Task A_lock_timeout_is_like_the_real_one() => servers.Tests.RunAsync(async () =>
    {
        const string Begin = """POST _api/transaction/begin {"collections":{"exclusive":"orders"},"lockTimeout":0.01}""";
        var holder = (await SendAsync(Begin)).Body!["result"]!["id"];
        var real = await SendAsync(Begin);
        await SendAsync($"DELETE _api/transaction/{holder}");
        await Database.FailurePoints.SetAsync(Requests.Begin, ArangoErrors.LockTimeout);

        Assert.Equal(real.Outline, (await SendAsync(Begin)).Outline);
    });

    [Fact]
    public Task Neither_a_removal_nor_a_job_violates_a_constraint() => servers.Tests.RunAsync(async () =>
    {
        await Database.FailurePoints.SetAsync(Requests.Writing(), ArangoErrors.UniqueConstraint().Once());
        using var job = new StringContent("{}") { Headers = { { "x-arango-async", "true" } } };

        Assert.Equal(HttpStatusCode.Accepted, (await SendAsync("DELETE _api/document/orders/1")).Status);
        Assert.Equal(HttpStatusCode.Accepted, (await Database.HttpClient.PostAsync("_api/document/missing", job)).StatusCode);
        Assert.Equal(HttpStatusCode.Conflict, (await SendAsync("POST _api/document/orders {}")).Status);
    });

    [Fact]
    public async Task A_missed_point_names_the_bodies_that_it_could_not_read()
    {
        var (_, problems) = await servers.Tests.TryRunAsync(
            async () =>
            {
                await Database.FailurePoints.SetAsync(Requests.Reading("orders"), ArangoErrors.Unavailable);
                await Database.QueryAsync("FOR o IN orders FILTER o.n == @n RETURN o", new() { ["n"] = new string('n', 600_000) });
                using var query = new ByteArrayContent(Migrations.DataFolder.Compress("""{"query":"FOR o IN orders RETURN o"}"""));
                query.Headers.ContentEncoding.Add("gzip");
                await Database.HttpClient.PostAsync("_api/cursor", query);
            },
            [servers.Tests.Fixture]);

        Assert.Matches("(?s)because it is too large.*because it is compressed", Assert.Single(problems).Message);
    }

    [ConformanceFact]
    public Task The_errors_have_the_numbers_and_the_fields_of_the_recordings() => servers.Tests.RunAsync(async () =>
    {
        var known = ConformanceData.ReadJson("errors-3.12.json");
        (Fail Error, string Name)[] errors =
        [
            (ArangoErrors.WriteConflict, "ERROR_ARANGO_CONFLICT"),
            (ArangoErrors.UniqueConstraint(), "ERROR_ARANGO_UNIQUE_CONSTRAINT_VIOLATED"),
            (ArangoErrors.LockTimeout, "ERROR_LOCK_TIMEOUT"),
            (ArangoErrors.WriteConcernNotMet, "ERROR_ARANGO_READ_ONLY"),
            (ArangoErrors.Unavailable, "ERROR_HTTP_SERVICE_UNAVAILABLE"),
        ];
        foreach (var (error, name) in errors)
        {
            await using var point = await Database.FailurePoints.SetAsync(Requests.Writing("orders"), error);

            var body = (await SendAsync(Update)).Body!.AsObject();

            Assert.Equal(["error", "code", "errorNum", "errorMessage"], body.Select(member => member.Key));
            Assert.Equal(name, $"{known[$"{body["errorNum"]}"]!["name"]}");
            Assert.Contains($"{known[$"{body["errorNum"]}"]!["text"]}", $"{body["errorMessage"]}", StringComparison.Ordinal);
        }
    });

    [Fact]
    public Task A_conflict_of_a_write_that_checks_the_revision_is_a_failed_precondition() => servers.Tests.RunAsync(async () =>
    {
        await Database.FailurePoints.SetAsync(Requests.Writing("orders"), ArangoErrors.WriteConflict);

        var response = await SendAsync("""PATCH _api/document/orders/1?ignoreRevs=false {"_rev":"a"}""");

        Assert.Equal(HttpStatusCode.PreconditionFailed, response.Status);
    });

    [Theory]
    [InlineData(503, "running")]
    [InlineData(500, "aborted")]
    public Task An_error_at_a_commit_aborts_the_transaction_unless_the_server_was_unavailable(int status, string state) =>
        servers.Tests.RunAsync(async () =>
        {
            var id = await BeginAsync();
            await SendAsync(Update, id);
            await Database.FailurePoints.SetAsync(Requests.Commit, ArangoErrors.Error(status, 4, "internal error"));

            Assert.Equal(status, (int)(await SendAsync($"PUT _api/transaction/{id}")).Status);

            Assert.Equal(state, $"{(await SendAsync($"GET _api/transaction/{id}")).Body!["result"]!["status"]}");
            await SendAsync($"DELETE _api/transaction/{id}");
        });

    [Theory]
    [InlineData("POST _api/document/orders?silent=true [{}]", "silent")]
    [InlineData("POST _api/import?collection=orders&type=array [{}]", "import")]
    [InlineData("""POST _api/cursor {"query":"INSERT {} INTO orders OPTIONS { ignoreErrors: true }"}""", "ignoreErrors")]
    public async Task An_error_that_the_server_would_only_count_is_refused(string request, string reason)
    {
        var (_, problems) = await servers.Tests.TryRunAsync(
            async () =>
            {
                await Database.FailurePoints.SetAsync(Requests.Writing("orders"), ArangoErrors.WriteConflict);
                await SendAsync(request);
            },
            [servers.Tests.Fixture]);

        Assert.Contains(reason, Assert.IsType<NotSupportedException>(Assert.Single(problems)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public Task The_helpers_of_a_server_hit_a_point_until_it_is_cleared_and_the_library_does_not() => servers.Tests.RunAsync(async () =>
    {
        var fixture = servers.Tests.Fixture;
        var point = await fixture.FailurePoints.SetAsync(Requests.Any, ArangoErrors.Unavailable);

        await fixture.Topology.WaitUntilIdleAsync();
        await Assert.ThrowsAsync<ArangoRequestException>(() => fixture.Server.QueryAsync("RETURN 1"));
        await fixture.FailurePoints.ClearAsync();
        await fixture.Server.QueryAsync("RETURN 1");

        Assert.Equal(1, await point.CountHitsAsync());
    });

    [Fact]
    [Slow]
    public async Task A_point_of_a_cluster_counts_over_all_coordinators_and_can_crash_one()
    {
        await using var tests = new TestSeries<ObservedCluster>(() => new());
        var cluster = tests.Fixture;

        await tests.RunAsync(async () =>
        {
            var (first, second) = (cluster.Coordinators[0].Database, cluster.Coordinators[1].Database);
            await first.CreateCollectionAsync("orders");
            await cluster.FailurePoints.SetAsync(Requests.Writing("orders"), ArangoErrors.WriteConcernNotMet.Once());
            await cluster.FailurePoints.SetAsync(Requests.Writing("orders"), Fail.Crash.Once());

            var refusal = await Assert.ThrowsAsync<ArangoRequestException>(() => first.InsertAsync("orders", new JsonObject()));
            await Assert.ThrowsAsync<ArangoRequestException>(() => second.InsertAsync("orders", new JsonObject()));

            Assert.Equal((403, 1004), (refusal.Response!.Status, refusal.Response.ErrorNumber));
            Assert.Equal(cluster.Coordinators[1].Name, Assert.Single(cluster.Topology.CrashReports.ForCurrentTest).Instance);
            Assert.Empty(await first.QueryAsync("FOR o IN orders RETURN o"));
        });
    }

    [Fact]
    [Slow]
    public async Task A_conflict_in_the_agency_is_a_failed_precondition_and_the_agents_hit_no_point()
    {
        await using var tests = new TestSeries<ObservedAgency>(() => new());
        var agents = tests.Fixture;

        await tests.RunAsync(async () =>
        {
            var leader = (await agents.Agency.WaitForLeaderAsync()).HttpClient;
            var real = await WriteAsync(leader, """[[{"/locks/a":1},{"/locks/a":"other"}]]""");
            await agents.FailurePoints.SetAsync(Requests.Writing("locks/*"), ArangoErrors.WriteConflict.Once());
            var any = await agents.FailurePoints.SetAsync(Requests.Any, ArangoErrors.Unavailable);

            Assert.Equal(real, await WriteAsync(leader, """[[{"/locks/a":1},{"/locks/a":{"oldEmpty":true}}]]"""));
            Assert.Equal(HttpStatusCode.ServiceUnavailable, (await WriteAsync(leader, """[[{"/locks/a":1}]]""")).Status);
            await ((ArangoAgency)agents.GetServer<ArangoTopology>()).DirectAgency.WriteAsync([((AgencyPath)"locks/a").Set(1)]);
            Assert.Equal(1, await any.CountHitsAsync());
            await ((ArangoAgency)agents.GetServer<ArangoTopology>()).DirectAgency.WriteAsync([((AgencyPath)"locks").Delete()]);
        });

        static async Task<(HttpStatusCode Status, string Body)> WriteAsync(HttpClient client, string body)
        {
            using var content = new StringContent(body);
            using var response = await client.PostAsync("/_api/agency/write", content);
            return (response.StatusCode, await response.Content.ReadAsStringAsync());
        }
    }

    /// <summary>Sends a request in a stream transaction twice: after a real cause for its error, and with the point instead.</summary>
    private async Task CompareAsync(string request, Requests requests, Fail error, Func<Task> provokeAsync)
    {
        var runs = new List<string[]>();
        await servers.Tests.RunAsync(() => RunAsync(provokeAsync));
        await servers.Tests.RunAsync(() => RunAsync(() => Database.FailurePoints.SetAsync(requests, error.Once())));

        Assert.Equal(runs[0], runs[1]);

        async Task RunAsync(Func<Task> prepareAsync)
        {
            var id = await BeginAsync();
            await SendAsync("""POST _api/document/orders {"_key":"before"}""", id);
            await prepareAsync();
            var response = await SendAsync(request, id);
            var commit = await SendAsync($"PUT _api/transaction/{id}");
            var documents = await Database.QueryAsync("FOR o IN orders SORT o._key RETURN [o._key, o.n]");
            runs.Add([response.Outline, $"{commit.Status}", documents.ToJsonString()]);
        }
    }

    private async Task<string> BeginAsync() =>
        $"{(await SendAsync("""POST _api/transaction/begin {"collections":{"write":"orders"}}""")).Body!["result"]!["id"]}";

    private async Task<Reply> SendAsync(string text, string? transaction = null)
    {
        var parts = text.Split(' ', 3);
        using var request = new HttpRequestMessage(new HttpMethod(parts[0]), parts[1]);
        request.Content = parts.Length > 2 ? new StringContent(parts[2]) : null;
        request.Headers.Add("x-arango-trx-id", transaction is null ? [] : [transaction]);
        using var response = await Database.HttpClient.SendAsync(request);
        var counts = response.Headers.TryGetValues("x-arango-error-codes", out var values) ? values.Single() : "";
        return new Reply(response.StatusCode, JsonNode.Parse(await response.Content.ReadAsStringAsync()), counts);
    }

    public sealed class Servers : IAsyncLifetime, IAsyncDisposable
    {
        internal TestSeries<ObservedServer> Tests { get; } = new(() => new());

        public Task InitializeAsync() => Task.CompletedTask;

        public async Task DisposeAsync() => await Tests.DisposeAsync();

        ValueTask IAsyncDisposable.DisposeAsync() => Tests.DisposeAsync();
    }

    [ObserveConnections]
    internal sealed class ObservedServer : SingleServerFixture
    {
        protected override SingleServerSpec Configure(SingleServerSpec spec) => spec with { Arangod = Lab.TestedArangod };

        protected override async Task OnStartedAsync(CancellationToken cancellationToken)
        {
            await Server.CreateCollectionAsync("orders", cancellationToken: cancellationToken);
            await Server.InsertAsync("orders", new JsonObject { ["_key"] = "1", ["n"] = 1 }, cancellationToken: cancellationToken);
        }
    }

    [ObserveConnections]
    private sealed class ObservedCluster : ClusterFixture
    {
        protected override ClusterSpec Configure(ClusterSpec spec) =>
            spec with { Arangod = Lab.TestedArangod, Agents = 1, Coordinators = 2 };
    }

    [ObserveConnections]
    private sealed class ObservedAgency : AgencyFixture
    {
        protected override AgencySpec Configure(AgencySpec spec) => spec with { Arangod = Lab.TestedArangod };
    }

    private sealed record Reply(HttpStatusCode Status, JsonNode? Body, string ErrorCounts)
    {
        /// <summary>The status, and the number of the error for each document or for all.</summary>
        public string Outline =>
            $"{Status} {string.Join(',', Results)} {string.Join(',', ErrorCounts.Split(',', '{', '}').Order(StringComparer.Ordinal))}";

        private IEnumerable<string> Results =>
            (Body as JsonArray)?.Select(item => $"{item!["errorNum"]}{item["_key"]}") ?? [$"{Body!["errorNum"]}"];
    }
}
