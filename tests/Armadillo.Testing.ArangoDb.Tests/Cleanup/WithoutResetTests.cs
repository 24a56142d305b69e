using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Tests.Fixtures;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.ArangoDb.Tests.Cleanup;

/// <summary>Fixtures that have the leftover check instead of a reset, and whose users cannot list databases.</summary>
public sealed class WithoutResetTests
{
    [Fact]
    public async Task What_OnceAsync_creates_stays_and_what_its_caller_has_created_before_does_not()
    {
        await using var tests = new TestSeries<OneServer>(() => new());
        var single = tests.Fixture;

        await tests.RunAsync(async () =>
        {
            await single.Server.CreateCollectionAsync("own");
            await single.OnceAsync("seed", token => single.Server.CreateCollectionAsync("seed", cancellationToken: token));
        });

        await tests.RunAsync(async () => Assert.Equal(["seed"], await single.MainDatabase.Requests.ListCollectionsAsync(default)));
    }

    [Fact]
    public async Task A_failed_test_is_told_only_of_writes_that_have_stayed()
    {
        await using var tests = new TestSeries<Seeded>(() => new());
        await tests.RunAsync(() => tests.Fixture.Server.CreateCollectionAsync("removed"));

        var first = await tests.RunFailingAsync(async () =>
        {
            await tests.Fixture.Server.InsertAsync("orders", new JsonObject());
            await FailAsync();
        });

        Assert.DoesNotContain("earlier tests", first, StringComparison.Ordinal);
        Assert.DoesNotContain("earlier tests", await tests.RunFailingAsync(FailAsync), StringComparison.Ordinal);
        Assert.Matches("earlier tests have written to _system.orders.*ResetData", await tests.RunFailingAsync(() => OrderAsync(tests)));

        await using var cured = new TestSeries<Seeded>(() => new() { ResetData = true });
        await cured.RunAsync(() => OrderAsync(cured));
        await cured.RunAsync(() => OrderAsync(cured));

        static async Task OrderAsync(TestSeries<Seeded> series)
        {
            await series.Fixture.Server.InsertAsync("orders", new JsonObject());
            Assert.Single(await series.Fixture.Server.QueryAsync("FOR d IN orders RETURN d"));
        }
    }

    [Theory]
    [InlineData("Tests:LogSlices", "Never", 1)]
    [InlineData("Tests:Leftovers", "Fail", 5)]
    public async Task What_the_methods_create_is_removed_and_is_a_leftover_only_with_the_setting(string key, string value, int count)
    {
        const string Graph = """{"name":"social","edgeDefinitions":[{"collection":"knows","from":["people"],"to":["people"]}]}""";
        await using var tests = new TestSeries<OneServer>(() => new() { Settings = { [key] = value } });
        var single = tests.Fixture;

        var (_, problems) = await tests.TryRunAsync(
            async () =>
            {
                await single.Server.CreateCollectionAsync("orders");
                await single.MainDatabase.CreateGraphAsync(JsonNode.Parse(Graph)!.AsObject());
                await single.MainDatabase.SendAsync(HttpMethod.Post, "_api/collection", new JsonObject { ["name"] = "forgotten" });
            },
            [single]);

        Assert.Equal(count, Assert.IsType<TestLeftoversException>(Assert.Single(problems)).Leftovers.Count);
        await tests.RunAsync(async () => Assert.Empty(await single.MainDatabase.Requests.ListCollectionsAsync(CancellationToken.None)));
    }

    [Fact]
    public async Task A_leftover_database_and_a_leftover_user_fail_their_test_and_are_removed()
    {
        await using var tests = new TestSeries<OneServer>(() => new());

        var (_, problems) = await tests.TryRunAsync(
            async () =>
            {
                await tests.Fixture.Server.SendAsync(HttpMethod.Post, "/_api/database", new JsonObject { ["name"] = "orders" });
                await tests.Fixture.Server.SendAsync(HttpMethod.Post, "/_api/user", new JsonObject { ["user"] = "somebody" });
            },
            [tests.Fixture]);

        Assert.Equal(["database orders", "user somebody"], Assert.IsType<TestLeftoversException>(Assert.Single(problems)).Leftovers);
        await tests.RunAsync(async () =>
        {
            Assert.Equal("""["_system"]""", (await tests.Fixture.Server.GetAsync("/_api/database"))["result"]!.ToJsonString());
            Assert.Equal(404, (await tests.Fixture.Server.SendAsync(HttpMethod.Get, "/_api/user/somebody")).Status);
        });
    }

    [Fact]
    public async Task A_failed_test_is_told_what_earlier_tests_have_written_to_an_agency()
    {
        await using var tests = new TestSeries<OneAgent>(() => new());
        await tests.RunAsync(() => tests.Fixture.Agency.SetAsync("locks/printer", "ann"));

        var output = await tests.RunFailingAsync(async () => Assert.Null(await tests.Fixture.Agency.ReadAsync("locks/printer")));

        Assert.Matches("earlier tests have written to locks/printer.*ResetData", output);
    }

    private static Task FailAsync() => throw new InvalidOperationException("on purpose");

    internal class OneServer : PlainFixtureTests.OneServer
    {
        protected override SingleServerSpec Configure(SingleServerSpec spec) => base.Configure(spec) with { ResetData = false };
    }

    private sealed class Seeded : OneServer
    {
        public bool ResetData { get; init; }

        protected override SingleServerSpec Configure(SingleServerSpec spec) => base.Configure(spec) with { ResetData = ResetData };

        protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
            Server.CreateCollectionAsync("orders", cancellationToken: cancellationToken);
    }

    private sealed class OneAgent : AgencyFixture
    {
        protected override AgencySpec Configure(AgencySpec spec) =>
            spec with { Arangod = Lab.TestedArangod, Agents = 1, ResetData = false };
    }
}
