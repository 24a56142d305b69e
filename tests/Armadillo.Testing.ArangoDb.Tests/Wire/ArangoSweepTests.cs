using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Sweeps;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.ArangoDb.Tests.Wire;

[Slow]
public sealed class ArangoSweepTests(ObservedShop shop) : IClassFixture<ObservedShop>
{
    private const string Add = "FOR a IN accounts FILTER a._key == @key UPDATE a WITH { points: a.points + 5 } IN accounts";
    private const string FindMember = "FOR m IN members FILTER m.email == @key RETURN 1";

    private static readonly RaceOptions _races = new() { FreeRuns = 0 };
    private static readonly SweepOptions _lostResponses = new() { RecoveryTimeout = TimeSpan.Zero };

    [Fact]
    public Task A_lost_update_of_a_document_has_its_kind() => ExpectAsync("Lost update of accounts.points", RaceAsync(async () =>
    {
        var account = await shop.SendAsync("GET", "document/accounts/a");
        return await shop.SendAsync("PATCH", "document/accounts/a?silent=true", new { points = (int)account["points"]! + 5 });
    }));

    [Fact]
    public async Task A_lost_update_in_AQL_has_its_kind_and_a_line_for_each_query()
    {
        var message = await ExpectAsync("Lost update of accounts.points", RaceAsync(async () =>
        {
            var points = await shop.QueryAsync("FOR a IN accounts FILTER a._key == @key RETURN a.points", "a");
            return await shop.QueryAsync($"UPDATE @key WITH {{ points: {(int)points[0]! + 5} }} IN accounts", "a");
        }));

        Assert.Equal(4, message.Split($"› {nameof(ArangoSweepTests)}.cs:").Length - 1);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_check_before_an_insert_has_its_kind_and_shows_the_document(bool isInTransaction)
    {
        var message = await ExpectAsync("Check before an insert into members", RaceAsync(async () =>
        {
            var transaction = isInTransaction ? await shop.BeginAsync("members") : null;
            if ((await shop.QueryAsync(FindMember, "ann", transaction)).Count == 0)
            {
                await shop.SendAsync("POST", "document/members", new { email = "ann" }, transaction);
            }

            await (isInTransaction ? shop.SendAsync("PUT", $"transaction/{transaction}") : Task.CompletedTask);
            return "joined";
        }));

        Assert.Matches(@"(?s)\nWrong data after .*email=ann", message);
    }

    [Fact]
    public Task A_check_before_an_update_has_its_kind() => ExpectAsync("Check before an update of accounts", RaceAsync(async () =>
    {
        if ((int)(await shop.SendAsync("GET", "document/accounts/a"))["points"]! == 0)
        {
            return "used up";
        }

        await shop.SendAsync("PATCH", "document/accounts/a", new { points = 0 });
        return "redeemed";
    }));

    [Fact]
    public Task A_conflict_of_revisions_has_its_kind() => ExpectAsync("Unhandled conflict on accounts", RaceAsync(async () =>
    {
        var account = await shop.SendAsync("GET", "document/accounts/a");
        account["points"] = (int)account["points"]! + 5;
        try
        {
            await shop.SendAsync("PUT", "document/accounts/a?ignoreRevs=false", account);
            return "added";
        }
        catch (HttpRequestException e)
        {
            // The status 412 itself would count as a refusal.
            throw new InvalidOperationException("The account cannot be saved.", e);
        }
    }));

    [Fact]
    public Task A_repeated_insert_has_its_kind() => ExpectAsync("Write to members that a retry repeats", LoseResponsesAsync(async () =>
    {
        try
        {
            await shop.SendAsync("POST", "document/members", new { email = "ann" });
        }
        catch (HttpRequestException)
        {
            await shop.SendAsync("POST", "document/members", new { email = "ann" });
        }
    }));

    [Fact]
    public Task Two_queries_without_a_transaction_have_their_kind() =>
        ExpectAsync("Writes to accounts without one transaction", LoseResponsesAsync(async () =>
        {
            await shop.QueryAsync(Add, "a");
            await shop.QueryAsync(Add, "b");
        }));

    [Fact]
    public async Task A_transaction_that_its_client_leaves_open_after_a_lost_response_is_not_awaited()
    {
        SweepSummary? summary = null;

        var points = await shop.Arango.SweepLostResponsesAsync(
            async _ =>
            {
                var transaction = await shop.BeginAsync("accounts");
                await shop.QueryAsync(Add, "a", transaction);
                await shop.SendAsync("PUT", $"transaction/{transaction}", new { });
            },
            _lostResponses with { OnSummary = result => summary = result });

        Assert.Equal(
            [
                "during POST /_api/transaction/begin", "during POST /_api/cursor",
                "without PUT /_api/transaction/*", "after PUT /_api/transaction/*",
            ],
            points);
        Assert.DoesNotContain(summary!.Gaps, gap => gap.Kind == GapKind.UnfinishedRun);
    }

    [Fact]
    public async Task A_retry_in_the_middle_of_a_transaction_is_found_under_its_number()
    {
        const string Touch = "UPDATE @key WITH { isSeen: true } IN accounts";
        var finding = await Assert.ThrowsAsync<SweepException>(() => LoseResponsesAsync(async () =>
        {
            await RetryAsync("FOR a IN accounts FILTER a.points == @key REMOVE a IN accounts", transaction: null);
            var transaction = await shop.BeginAsync("accounts");
            foreach (var query in (string[])[Touch, Add, Touch])
            {
                await RetryAsync(query, transaction);
            }

            await shop.SendAsync("PUT", $"transaction/{transaction}", new { });
        }));

        Assert.Equal(["during POST /_api/cursor #3"], finding.BrokenPoints);

        async Task RetryAsync(string query, string? transaction)
        {
            try
            {
                await shop.QueryAsync(query, "a", transaction);
            }
            catch (HttpRequestException)
            {
                await shop.QueryAsync(query, "a", transaction);
            }
        }
    }

    [Fact]
    public async Task Generated_keys_and_revisions_are_neither_a_finding_nor_a_blind_spot()
    {
        var result = await RaceAsync(async () =>
        {
            var member = await shop.SendAsync("POST", "document/members", new { email = "ann" });
            return (await shop.SendAsync("GET", $"document/{member["_id"]}")).ToJsonString();
        });

        Assert.True(result.IsComplete, $"{result}");
        Assert.Contains("revisions in response._rev", $"{result}", StringComparison.Ordinal);
    }

    private static async Task<string> ExpectAsync(string title, Task sweep)
    {
        var finding = await Assert.ThrowsAsync<SweepException>(() => sweep);

        Assert.True(finding.Message.StartsWith(title, StringComparison.Ordinal), finding.Message);
        Assert.Contains("\nFix: ", finding.Message, StringComparison.Ordinal);
        Assert.Contains($"{nameof(ArangoSweepTests)}.cs:", finding.Message, StringComparison.Ordinal);
        return finding.Message;
    }

    private Task<RaceSweepResult> RaceAsync(Func<Task<object>> action) => shop.Arango.SweepRacesAsync(
        async _ => new HttpResponseMessage(HttpStatusCode.OK) { Content = new StringContent($"{await action()}") }, _races);

    private Task<SweepSummary> LoseResponsesAsync(Func<Task> action) =>
        shop.Arango.SweepLostResponsesAsync(_ => action(), _lostResponses);
}

/// <summary>A server with observed connections, and the requests that a driver sends to it.</summary>
public sealed class ObservedShop : IAsyncLifetime
{
    private readonly HttpClient _client = new();

    public SingleServerFixture Arango { get; } = new Observed();

    public async Task InitializeAsync()
    {
        await Arango.StartAsync();
        var access = Arango.Server.Instance.Access;
        var login = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{access["user"]}:{access["password"]}"));
        _client.BaseAddress = new Uri(access["url"]);
        _client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", login);
    }

    public async Task DisposeAsync()
    {
        _client.Dispose();
        await Arango.DisposeAsync();
    }

    public async Task<string> BeginAsync(string collection) =>
        $"{(await SendAsync("POST", "transaction/begin", new { collections = new { write = collection } }))["result"]!["id"]}";

    public async Task<JsonArray> QueryAsync(string query, string key, string? transaction = null) =>
        (await SendAsync("POST", "cursor", new { query, bindVars = new { key } }, transaction))["result"]!.AsArray();

    public async Task<JsonNode> SendAsync(string method, string path, object? body = null, string? transaction = null)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), $"/_api/{path}");
        request.Content = body is null ? null : new StringContent(System.Text.Json.JsonSerializer.Serialize(body));
        if (transaction is not null)
        {
            request.Headers.Add("x-arango-trx-id", transaction);
        }

        using var response = await _client.SendAsync(request);
        return (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>())!;
    }

    private sealed class Observed : SingleServerFixture
    {
        protected override SingleServerSpec Configure(SingleServerSpec spec) =>
            spec with { Arangod = Lab.TestedArangod };

        /// <summary>Nothing works in the background, so each of the many waits for an idle system can be short.</summary>
        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(options => options.QuietPeriod = TimeSpan.FromMilliseconds(50));

        protected override async Task OnStartedAsync(CancellationToken cancellationToken)
        {
            await Server.CreateCollectionAsync("members", cancellationToken: cancellationToken);
            await Server.CreateCollectionAsync("accounts", cancellationToken: cancellationToken);
            await Server.InsertAsync("accounts", new JsonObject { ["_key"] = "a", ["points"] = 100 }, cancellationToken: cancellationToken);
            await Server.InsertAsync("accounts", new JsonObject { ["_key"] = "b", ["points"] = 100 }, cancellationToken: cancellationToken);
        }
    }
}
