using System.Text.Json.Nodes;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.ArangoDb.Isolation;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.ArangoDb.Tests.Migrations;

public sealed class MigratedFixtureTests
{
    private const string Keys = "FOR b IN books SORT b._key RETURN b._key";

    private static readonly ArangoMigration _books = ArangoMigration.FromCode("books", static async (database, token) =>
    {
        await database.CreateCollectionAsync("books", cancellationToken: token);
        await database.InsertAsync("books", new JsonObject { ["_key"] = "emma" }, token);
    });

    [Theory]
    [InlineData("Tests:VerifyReset", "true", """["emma"]""")]
    [InlineData("ArangoDb:Database", "library", """["emma"]""")]
    [InlineData("ArangoDb:ResetData", "false", """["emma","kim"]""")]
    public async Task A_fixture_with_migrations_resets_its_data_unless_that_is_turned_off(string key, string value, string expected)
    {
        await using var tests = new TestSeries<Library>(() => new() { Settings = CreateSettings(key, value) });

        await tests.RunAsync(() => tests.Fixture.Server.Database.InsertAsync("books", new JsonObject { ["_key"] = "kim" }));

        await tests.RunAsync(async () => Assert.Equal(expected, (await tests.Fixture.Server.Database.QueryAsync(Keys)).ToJsonString()));
    }

    [Fact]
    public async Task A_test_with_a_database_of_its_own_has_the_servers_to_itself_if_it_asks_for_the_fixture_too()
    {
        await using var tests = new TestSeries<Library>(() => new());
        var isolated = await tests.Run.BeginAsync(new FakeTest("isolated"), typeof(WithDatabase), [tests.Fixture], []);
        Assert.True(tests.Fixture.Topology.IsShared());
        Assert.Empty(await isolated.EndAsync(TestOutcome.Passed, null));

        var both = await tests.Run.BeginAsync(new FakeTest("both"), typeof(WithBoth), [tests.Fixture], []);
        await tests.Fixture.Server.Database.QueryAsync("REMOVE 'emma' IN books");
        Assert.Empty(await both.EndAsync(TestOutcome.Passed, null));

        await tests.RunAsync(async () => Assert.Single(await tests.Fixture.Server.QueryAsync(Keys)));
    }

    [Fact]
    public async Task Each_test_database_is_migrated_and_sees_no_other()
    {
        await using var lab = new Lab();
        await using var single = await lab.Starter.StartAsync(Lab.SingleServer with { Migrations = [_books], Database = "library" });
        await single.Server.Database.InsertAsync("books", new JsonObject { ["_key"] = "kim" });
        var databases = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => TestDatabaseFactory.CreateAsync(single, default)));

        await databases[0].QueryAsync("REMOVE 'emma' IN books");

        Assert.Equal(["[]", """["emma"]""", """["emma"]"""], await Task.WhenAll(databases.Select(ReadKeysAsync)));
        Assert.All(databases, database => Assert.Equal($"{database.Realm}-library", database.Name));

        static async Task<string> ReadKeysAsync(TestDatabase database) => (await database.QueryAsync(Keys)).ToJsonString();
    }

    [Fact]
    public async Task A_test_database_whose_migration_fails_is_dropped()
    {
        var failing = ArangoMigration.FromCode("only once", static (database, _) =>
            database.Name == "_system" ? Task.CompletedTask : throw new InvalidOperationException("again"));
        await using var lab = new Lab();
        await using var single = await lab.Starter.StartAsync(Lab.SingleServer with { Migrations = [failing] });

        var failure = await Assert.ThrowsAnyAsync<Exception>(() => TestDatabaseFactory.CreateAsync(single, default));

        Assert.Equal("The migration 'only once' failed: again", failure.Message);
        Assert.Single((await single.Server.GetAsync("/_api/database"))["result"]!.AsArray());
        Assert.Single((await single.Server.GetAsync("/_api/user"))["result"]!.AsArray());
    }

    [Theory]
    [InlineData(null, null, true)]
    [InlineData(TopologySharing.Fixture, null, false)]
    [InlineData(null, false, false)]
    public async Task Equal_fixtures_with_migrations_share_their_server_by_default(TopologySharing? sharing, bool? resets, bool isShared)
    {
        await using var tests = new TestSeries<Library>(() => new() { Sharing = sharing, Resets = resets });
        await using var other = tests.Create(() => new() { Sharing = sharing, Resets = resets });

        await StartAsAdapterAsync(tests.Fixture, other);

        Assert.Equal(isShared, tests.Fixture.Server.Endpoint == other.Server.Endpoint);
    }

    [Fact]
    public void A_cluster_is_not_shared_with_or_without_migrations_because_its_agency_is_not_reset()
    {
        ITopologySpec[] specs = [new ClusterSpec(), new ClusterSpec { Migrations = [ArangoMigration.FromDirectory("data")] }];

        Assert.All(specs, spec => Assert.False(spec.SharesServersByDefault));
    }

    [Fact]
    public async Task A_fixture_without_migrations_is_shared_and_reset_in_the_same_way()
    {
        await using var tests = new TestSeries<Empty>(() => new());
        await using var other = tests.Create(() => new());
        await StartAsAdapterAsync(tests.Fixture, other);

        var both = await tests.Run.BeginAsync(new FakeTest("both"), typeof(WithEmptyAndDatabase), [tests.Fixture], []);

        Assert.Same(tests.Fixture.Topology, other.Topology);
        Assert.False(tests.Fixture.Topology.IsShared());
        Assert.Empty(await both.EndAsync(TestOutcome.Passed, null));
    }

    [Fact]
    public async Task Fixtures_with_other_migrations_do_not_share_their_server()
    {
        await using var tests = new TestSeries<Library>(() => new() { More = [ArangoMigration.FromAql("INSERT {} INTO books")] });
        await using var other = tests.Create(() => new() { More = [ArangoMigration.FromAql("REMOVE 'emma' IN books")] });

        await StartAsAdapterAsync(tests.Fixture, other);

        Assert.Equal(2, (await tests.Fixture.Server.QueryAsync(Keys)).Count);
        Assert.Empty(await other.Server.QueryAsync(Keys));
    }

    [Fact]
    public async Task Without_a_reset_the_leftovers_and_a_requested_reset_name_the_setting()
    {
        await using var tests = new TestSeries<Library>(() => new() { Settings = CreateSettings("ArangoDb:ResetData", "false") });

        var (_, problems) = await tests.TryRunAsync(
            () => tests.Fixture.Server.SendAsync(HttpMethod.Post, "/_api/collection", new JsonObject { ["name"] = "notes" }),
            [tests.Fixture]);
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => tests.Fixture.ResetAsync());

        Assert.Contains("set ResetData = true", Assert.Single(problems).Message, StringComparison.Ordinal);
        Assert.Matches("ResetAsync cannot reset the documents.*set ResetData = true", refusal.Message);
    }

    [Fact]
    public async Task A_dump_as_the_template_is_loaded_and_other_files_fail_the_start()
    {
        using var dump = new DataFolder
        {
            ["books.structure.json"] = """{"parameters":{"cid":"5","name":"books"}}""",
            ["books.data.json"] = """{"_key":"emma"}""",
        };
        using var files = new DataFolder { ["books.json"] = "{}" };
        await using var lab = new Lab();

        await using var loaded = await lab.Starter.StartAsync(Lab.SingleServer with { Template = dump.Path });
        var refusal = Assert.Throws<SpecException>((Lab.SingleServer with { Template = files.Path }).ToTopologySpec);

        Assert.Equal("""["emma"]""", (await loaded.Server.QueryAsync(Keys)).ToJsonString());
        Assert.Contains("set Migrations = [ArangoMigration.FromDirectory(", refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>A fixture that other code starts gets servers of its own.</summary>
    private static Task StartAsAdapterAsync(params ITopologyFixture[] fixtures) =>
        Task.WhenAll(fixtures.Select(fixture => fixture.StartAsync()));

    private static IConfiguration CreateSettings(string key, string value) =>
        new ConfigurationBuilder().AddInMemoryCollection([new(key, value)]).Build();

    private sealed record WithDatabase(TestDatabase Database);

    private sealed record WithBoth(Library Fixture, TestDatabase Database);

    private sealed record WithEmptyAndDatabase(Empty Fixture, TestDatabase Database);

    private sealed class Empty : SingleServerFixture
    {
        protected override SingleServerSpec Configure(SingleServerSpec spec) => spec with { Arangod = Lab.TestedArangod };
    }

    private sealed class Library() : SingleServerFixture(_books)
    {
        public IConfiguration? Settings { get; init; }

        public TopologySharing? Sharing { get; init; }

        public bool? Resets { get; init; }

        public IReadOnlyList<ArangoMigration> More { get; init; } = [];

        protected override SingleServerSpec Configure(SingleServerSpec spec) =>
            spec with { Arangod = Lab.TestedArangod, Migrations = [.. spec.Migrations, .. More], ResetData = Resets ?? spec.ResetData };

        protected override void ConfigureServices(IServiceCollection services)
        {
            services.Configure<TestOptions>(options => options.Sharing = Sharing ?? options.Sharing);
            if (Settings is not null)
            {
                services.AddArmadilloConfiguration(Settings, "the test");
            }
        }
    }
}
