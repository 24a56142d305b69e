using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Tests.Baselines;
using OneServer = Armadillo.Testing.ArangoDb.Tests.Cleanup.WithoutResetTests.OneServer;

namespace Armadillo.Testing.ArangoDb.Tests.Cleanup;

/// <summary>The leftover check beside the set-ups and tests of other classes, on a server without a reset.</summary>
public sealed class OverlapTests : IAsyncLifetime
{
    private readonly TaskCompletionSource _testRuns = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private TestSeries<OneServer> Tests { get; } = new(() => new());

    private TestDatabase Database => Tests.Fixture.MainDatabase;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Tests.DisposeAsync().AsTask();

    [Fact]
    public async Task What_a_set_up_creates_during_a_test_is_kept_and_the_next_test_is_checked_again()
    {
        var other = new ClassSeries<OneServer>(Tests, "Invoices");
        var setUp = DuringTestAsync(() => other.SetUpAsync(async () =>
        {
            await CreateAsync(Database, "database", "invoices");
            await CreateAsync(Database, "user", "clerk");
            await Database.CreateCollectionAsync("rates");
        }));

        var output = await RunTestUntilAsync(setUp, () => Database.CreateCollectionAsync("own"));

        Assert.Contains(
            "kept database invoices, collection _system/rates, user clerk, which the set-up of Invoices", output, StringComparison.Ordinal);
        await AssertCollectionsAsync("rates");
        await AssertLeftoverFailsAsync();
    }

    [Fact]
    public async Task What_a_stored_client_creates_for_a_teardown_or_for_another_test_is_kept()
    {
        TestDatabase stored = null!;
        await Tests.RunAsync(() => { stored = Database; });
        var other = new ClassSeries<OneServer>(Tests, "Invoices");
        var others = DuringTestAsync(async () =>
        {
            await other.EndAsync(() => stored.CreateCollectionAsync("archive"));
            await Tests.RunAsync(() => stored.CreateCollectionAsync("notes"), []);
        });

        var output = await RunTestUntilAsync(others);

        Assert.Contains("which the teardown of Invoices or test 3 may have created", output, StringComparison.Ordinal);
        await AssertCollectionsAsync("archive", "notes");
        await AssertLeftoverFailsAsync();
    }

    [Fact]
    public async Task A_test_waits_for_set_ups_that_know_the_address_so_that_only_its_own_item_fails_it()
    {
        Tests.Fixture.Settings["TimeoutMultiplier"] = "100";
        var group = await CreateGroupAsync();
        var (first, second) = (BeginClass(group, SetUpAccess.SetUpOnly), BeginClass(group, SetUpAccess.WholeClass));

        var test = AssertLeftoverFailsAsync();
        await CreateAsync(Database, "collection", "rates");
        first.EndSetUp();
        second.EndSetUp();

        await test;
        await AssertCollectionsAsync("rates");
    }

    [Theory]
    [InlineData(SetUpAccess.None)]
    [InlineData(SetUpAccess.SetUpOnly)]
    public async Task A_set_up_that_has_no_turn_or_waits_for_a_test_keeps_its_items(SetUpAccess access)
    {
        var scope = BeginClass(await CreateGroupAsync(), access);

        await RunTestUntilAsync(DuringTestAsync(() => CreateAsync(Database, "collection", "rates")));
        scope.EndSetUp();

        await AssertCollectionsAsync("rates");
    }

    [Fact]
    public async Task Beside_a_set_up_what_the_requests_of_a_test_have_created_is_removed_and_listed()
    {
        BeginClass(await CreateGroupAsync(), SetUpAccess.None);
        using var driver = new HttpClient { BaseAddress = Tests.Fixture.Server.Endpoint };
        var credentials = Encoding.UTF8.GetBytes($"{Database.User}:{Database.Password}");
        driver.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(credentials));
        var stranger = DuringTestAsync(() => CreateAsync(Database, "collection", "rates"));

        var (output, problems) = await Tests.TryRunAsync(
            async () =>
            {
                await CreateAsync(Database, "collection", "rates");
                using var dropped = await driver.DeleteAsync("/_api/collection/rates");
                _testRuns.SetResult();
                await stranger;
                using var refused = await PostAsync("/_api/collection", """{ "name": "rates" }""");
                using var document = await PostAsync("/_api/document/rates", """{ "name": "rates" }""");
                using var created = await PostAsync("/_db/_system/_api/collection", """{ "name": "orders" }""");
                var map = new { name = "map", orphanCollections = (string[])["rates"] };
                using var graph = await Database.HttpClient.PostAsJsonAsync("/_api/gharial", map);
                Assert.Equal([409, 202, 200], [(int)refused.StatusCode, (int)document.StatusCode, (int)created.StatusCode]);
                await CreateAsync(Database, "database", "shop");
            },
            [Tests.Fixture]);

        Assert.Empty(problems);
        Assert.Matches("(?s)database shop.*graph _system/map.*collection _system/orders", output);
        Assert.Contains("kept collection _system/rates, which the set-up of Rates", output, StringComparison.Ordinal);
        await AssertCollectionsAsync("rates");

        async Task<HttpResponseMessage> PostAsync(string path, string json)
        {
            using var body = new StringContent(json);
            return await driver.PostAsync(path, body);
        }
    }

    [Fact]
    public async Task What_a_kept_item_may_hold_on_to_is_kept_too()
    {
        BeginClass(await CreateGroupAsync(), SetUpAccess.None);
        var graph = new JsonObject { ["name"] = "map", ["orphanCollections"] = new JsonArray("towns") };
        var stranger = DuringTestAsync(() => Database.SendAsync(HttpMethod.Post, "_api/gharial", graph));

        await Tests.RunAsync(async () =>
        {
            await CreateAsync(Database, "collection", "towns");
            _testRuns.SetResult();
            await stranger;
        });

        await AssertCollectionsAsync("towns");
    }

    [Fact]
    public async Task A_set_up_that_has_its_turn_can_capture_the_baseline()
    {
        Tests.Fixture.Settings["TimeoutMultiplier"] = "100";
        var scope = BeginClass(await CreateGroupAsync(), SetUpAccess.SetUpOnly);
        SetUpScope.Follow(() => scope);

        await Database.CreateCollectionAsync("rates");
        await Tests.Fixture.CaptureBaselineAsync().WaitAsync(TimeSpan.FromMinutes(2));
        scope.EndSetUp();

        await AssertCollectionsAsync("rates");
    }

    [Fact]
    public async Task A_teardown_that_the_framework_does_not_announce_keeps_its_items()
    {
        var scope = new SetUpScope(Tests.Run, parent: null, new("Rates", typeof(string)) { IsClass = true }) { IsEndReported = false };
        scope.EndSetUp();

        await RunTestUntilAsync(DuringTestAsync(() =>
        {
            SetUpScope.Follow(() => scope);
            return Database.CreateCollectionAsync("archive");
        }));

        await AssertCollectionsAsync("archive");
    }

    [Fact]
    public async Task A_test_that_waits_for_a_set_up_does_not_hang()
    {
        var group = await CreateGroupAsync();

        await RunTestUntilAsync(DuringTestAsync(async () =>
        {
            var scope = BeginClass(group, SetUpAccess.SetUpOnly);
            await CreateAsync(Database, "collection", "rates");
            scope.EndSetUp();
        }));

        await AssertCollectionsAsync("rates");
    }

    [Fact]
    public async Task In_a_sequential_run_a_set_up_whose_end_is_not_reported_excuses_nothing()
    {
        Tests.Run.SetUps.IsSequential = _ => true;
        await new ClassSeries<OneServer>(Tests, "Plain").BeginSetUpAsync(async () =>
        {
            await Tests.Fixture.StartAsync();
            await Database.CreateCollectionAsync("rates");
        });

        await AssertLeftoverFailsAsync();
    }

    private static async Task CreateAsync(TestDatabase database, string kind, string name)
    {
        var body = new JsonObject { [kind == "user" ? "user" : "name"] = name };
        Assert.True((await database.SendAsync(HttpMethod.Post, $"_api/{kind}", body)).IsSuccess);
    }

    /// <summary>Returns a group of classes whose set-up has read the address.</summary>
    private async Task<SetUpScope> CreateGroupAsync()
    {
        var group = new SetUpScope(Tests.Run, parent: null, new SetUpDescription("Group", typeof(OverlapTests)));
        SetUpScope.Follow(() => group);
        await Tests.Fixture.StartAsync();
        await Database.QueryAsync("RETURN 1");
        return group;
    }

    private SetUpScope BeginClass(SetUpScope group, SetUpAccess access)
    {
        var scope = new SetUpScope(Tests.Run, group, new SetUpDescription("Rates", typeof(string)) { IsClass = true }) { Access = access };
        scope.BeginCode();
        return scope;
    }

    private async Task DuringTestAsync(Func<Task> workAsync)
    {
        await _testRuns.Task;
        await workAsync();
    }

    private Task<string> RunTestUntilAsync(Task other, Func<Task>? bodyAsync = null) => Tests.RunAsync(async () =>
    {
        _testRuns.SetResult();
        await other;
        await (bodyAsync?.Invoke() ?? Task.CompletedTask);
    });

    private async Task AssertCollectionsAsync(params string[] expected) => await Tests.RunAsync(async () =>
        Assert.Equal(expected, (await Database.Requests.ListCollectionsAsync(default)).Order(StringComparer.Ordinal)));

    private async Task AssertLeftoverFailsAsync()
    {
        var (_, problems) = await Tests.TryRunAsync(() => CreateAsync(Database, "collection", "forgotten"), [Tests.Fixture]);
        Assert.Equal(["collection _system/forgotten"], Assert.IsType<TestLeftoversException>(Assert.Single(problems)).Leftovers);
    }
}
