using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Tests.Baselines;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.ArangoDb.Tests.FailurePoints;

/// <summary>Failure points that a fixture or the set-up of a class has set.</summary>
[Trait(Needs.Trait, Needs.Emulator)]
public sealed class HeldPointTests
{
    private const string InsertFails = "RocksDBCollection::insertFail1Always";
    private const string Orders = "/_db/shop/_api/document/orders";

    [Fact]
    public async Task A_point_of_the_fixture_holds_for_each_test_and_does_not_disturb_the_reset()
    {
        await using var tests = new TestSeries<Broken>(() => new());
        var fixture = tests.Fixture;

        for (var round = 0; round < 2; round++)
        {
            // The reset must insert this document again.
            var output = await tests.RunAsync(async () =>
            {
                await Shop.SendAsync(fixture.Running, $"DELETE {Orders}/1");
                Assert.False(await CanInsertAsync(fixture));
            });

            Assert.DoesNotContain("slow reset", output, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("handle")]
    [InlineData("all")]
    [InlineData("restart")]
    [InlineData("slow reset")]
    public async Task A_point_that_a_test_has_lost_is_back_for_the_next_one(string way)
    {
        await using var tests = new TestSeries<Broken>(() => new());
        var fixture = tests.Fixture;

        for (var round = 0; round < 2; round++)
        {
            var output = await tests.RunAsync(async () =>
            {
                Assert.False(await CanInsertAsync(fixture));
                await (way switch
                {
                    "handle" => fixture.Point.ClearAsync(),
                    "all" => fixture.FailurePoints.ClearAsync(),
                    "restart" => fixture.Server.RestartAsync(),
                    _ => Shop.SendAsync(fixture.Running, "DELETE /_api/collection/tickets"),
                });
                Assert.Equal(way != "slow reset", await CanInsertAsync(fixture));
            });
            Assert.Equal(way == "slow reset", output.Contains("slow reset", StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task A_point_of_the_fixture_outlasts_a_reset_that_the_test_asks_for()
    {
        await using var tests = new TestSeries<Broken>(() => new());

        await tests.RunAsync(async () =>
        {
            await Shop.SendAsync(tests.Fixture.Running, $"DELETE {Orders}/1");

            await tests.Fixture.ResetAsync();

            await Shop.SendAsync(tests.Fixture.Running, $"GET {Orders}/1");
            Assert.False(await CanInsertAsync(tests.Fixture));
        });
    }

    [Fact]
    public async Task A_point_of_a_class_holds_for_its_tests_and_for_no_other()
    {
        await using var tests = new TestSeries<Shop.Small>(() => new());
        var fixture = tests.Fixture;
        var broken = new ClassSeries<Shop.Small>(tests, "Broken");
        var other = new ClassSeries<Shop.Small>(tests, "Other");
        await SetUpAsync(broken, fixture, () => fixture.FailurePoints.SetAsync(fixture.Server, InsertFails));
        await SetUpAsync(other, fixture, async () => Assert.True(await CanInsertAsync(fixture)));

        for (var round = 0; round < 2; round++)
        {
            await broken.RunAsync(async () => Assert.False(await CanInsertAsync(fixture)));
            await other.RunAsync(async () => Assert.True(await CanInsertAsync(fixture)));
        }

        await broken.EndAsync();
        await other.EndAsync();
        Assert.Empty(await fixture.FailurePoints.ListAsync(fixture.Server));
    }

    [Fact]
    public async Task A_point_that_its_set_up_has_cleared_and_one_of_a_test_do_not_return()
    {
        await using var tests = new TestSeries<Shop.Small>(() => new());
        var fixture = tests.Fixture;
        var series = new ClassSeries<Shop.Small>(tests, "Briefly");
        await SetUpAsync(series, fixture, async () =>
        {
            await using var point = await fixture.FailurePoints.SetAsync(fixture.Server, InsertFails);
        });

        for (var round = 0; round < 2; round++)
        {
            await series.RunAsync(async () =>
            {
                Assert.True(await CanInsertAsync(fixture));
                await fixture.FailurePoints.SetAsync(fixture.Server, InsertFails);
            });
        }

        await series.EndAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_its_handle_ends_the_point_of_a_class_for_the_later_tests(bool usesHandle)
    {
        await using var tests = new TestSeries<Shop.Small>(() => new());
        var fixture = tests.Fixture;
        var series = new ClassSeries<Shop.Small>(tests, "Recovering");
        FailurePoint point = null!;
        await SetUpAsync(series, fixture, async () => point = await fixture.FailurePoints.SetAsync(fixture.Server, InsertFails));

        await series.RunAsync(() => usesHandle ? point.ClearAsync() : fixture.FailurePoints.ClearAsync());

        await series.RunAsync(async () => Assert.Equal(usesHandle, await CanInsertAsync(fixture)));
        await series.EndAsync();
    }

    [Fact]
    public async Task A_point_that_has_not_lasted_until_the_end_of_its_set_up_does_not_return()
    {
        await using var tests = new TestSeries<Recovered>(() => new());
        var fixture = tests.Fixture;
        var series = new ClassSeries<Recovered>(tests, "Cleared");
        await SetUpAsync(series, fixture, async () =>
        {
            await fixture.FailurePoints.SetAsync(fixture.Server, InsertFails);
            await Shop.SendAsync(fixture.Running, "DELETE /_admin/debug/failat");
        });

        await series.RunAsync(async () => Assert.Empty(await fixture.FailurePoints.ListAsync(fixture.Server)));

        await series.EndAsync();
    }

    [Fact]
    public async Task A_point_of_the_startup_options_is_back_after_a_test_has_cleared_it()
    {
        await using var tests = new TestSeries<WithStartupPoint>(() => new());
        await tests.Fixture.StartAsync();
        var (points, server) = (tests.Fixture.FailurePoints, tests.Fixture.Server);

        await tests.RunAsync(() => points.ClearAsync());
        await tests.RunAsync(async () =>
        {
            Assert.Equal([InsertFails], await points.ListAsync(server));
            await points.SetAsync(server, InsertFails);
        });

        await tests.RunAsync(async () => Assert.Equal([InsertFails], await points.ListAsync(server)));
    }

    /// <summary>Runs a set-up that declares the fixture.</summary>
    private static Task SetUpAsync<TFixture>(ClassSeries<TFixture> series, TFixture fixture, Func<Task> setUpAsync)
        where TFixture : SingleServerFixture => series.SetUpAsync(async () =>
        {
            await fixture.StartAsync();
            await setUpAsync();
        });

    private static async Task<bool> CanInsertAsync(SingleServerFixture fixture) =>
        (await fixture.Server.SendAsync(HttpMethod.Post, Orders, new JsonObject())).IsSuccess;

    private sealed class WithStartupPoint : SingleServerFixture
    {
        protected override SingleServerSpec Configure(SingleServerSpec spec) =>
            spec with { Arangod = Lab.TestedArangod, Options = StartupOptions.None.With("server.failure-point", InsertFails) };
    }

    private sealed class Recovered : Shop.Small
    {
        protected override async Task OnStartedAsync(CancellationToken cancellationToken)
        {
            await FailurePoints.SetAsync(Server, "FailAfterAllCommits", cancellationToken);
            await Server.RestartAsync(cancellationToken: cancellationToken);
        }
    }

    private sealed class Broken : Shop.Small
    {
        public FailurePoint Point { get; private set; } = null!;

        protected override async Task OnStartedAsync(CancellationToken cancellationToken)
        {
            await base.OnStartedAsync(cancellationToken);
            Point = await FailurePoints.SetAsync(Server, InsertFails, cancellationToken);
        }
    }
}
