using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.FailurePoints;
using Armadillo.Testing.ArangoDb.Tests.Baselines;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.ArangoDb.Tests.FailurePoints;

[Trait(Needs.Trait, Needs.Emulator)]
public sealed class FailurePointEffectTests
{
    private const string Orders = "/_db/shop/_api/document/orders";

    [Fact]
    public async Task Each_documented_failure_point_fails_one_kind_of_write_without_a_warning()
    {
        await using var tests = new TestSeries<WithFailurePoints>(() => new());
        string[] kinds = ["insert", "modify", "remove"];
        var names = EmulatedFailurePoints.Names.Where(name => name.EndsWith("Always", StringComparison.Ordinal)).ToList();

        Assert.Equal(7, names.Count);
        foreach (var name in names)
        {
            var output = await tests.RunAsync(async () =>
            {
                var server = tests.Fixture.Server;
                await tests.Fixture.FailurePoints.SetAsync(server, name);

                ArangoResponse[] responses =
                [
                    await server.SendAsync(HttpMethod.Post, Orders, new JsonObject()),
                    await server.SendAsync(HttpMethod.Patch, $"{Orders}/1", new JsonObject { ["paid"] = true }),
                    await server.SendAsync(HttpMethod.Delete, $"{Orders}/2"),
                ];

                Assert.Equal(
                    kinds.Select(kind => name.Contains(kind, StringComparison.Ordinal) ? (500, 22) : (202, 0)),
                    responses.Select(response => (response.Status, response.ErrorNumber ?? 0)));
            });

            Assert.DoesNotContain("warning", output, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("FailAfterAllCommits", "a real server differs from the emulator: there, the failure point FailAfterAllCommits acts only")]
    [InlineData("RocksDBCollection::insertFail2", "fails only about 6 of 1,000 writes")]
    public async Task The_output_says_when_a_failure_point_does_not_act_as_expected(string name, string warning)
    {
        await using var tests = new TestSeries<WithFailurePoints>(() => new());

        var output = await tests.RunAsync(async () =>
        {
            await using var point = await tests.Fixture.FailurePoints.SetAsync(tests.Fixture.Server, name);
        });

        Assert.Contains(warning, output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_point_that_would_do_nothing_is_refused_and_skips_no_test()
    {
        await using var lab = new Lab();
        await using var single = await lab.Starter.StartAsync(Lab.SingleServer);
        var atStart = Lab.SingleServer with { Options = StartupOptions.None.With("server.failure-point", "quueFull") };

        Assert.Contains("it knows is RocksDBCollection::insertFail1Always", await RefuseAsync("RocksDBCollection::insertFail1Alwys"));
        Assert.Contains("Set it on one with the role Coordinator", await RefuseAsync("removeServer::noRetry"));
        Assert.Contains("it knows is queueFull", Assert.Throws<SpecException>(atStart.ToTopologySpec).Message);
        Assert.Empty(await single.FailurePoints.ListAsync(single.Server));

        async Task<string> RefuseAsync(string name)
        {
            var refusal = await Assert.ThrowsAsync<FailurePointException>(() => single.FailurePoints.SetAsync(single.Server, name));
            Assert.False(TestSkippedException.Skips(refusal));
            return refusal.Message;
        }
    }

    [Fact]
    public async Task A_point_in_the_startup_options_acts_from_the_start()
    {
        var options = StartupOptions.None.With("server.failure-point", "RocksDBCollection::insertFail2Always");
        await using var lab = new Lab();
        await using var single = await lab.Starter.StartAsync(Lab.SingleServer with { Options = options });
        await single.Server.CreateCollectionAsync("orders");

        var failure = await Assert.ThrowsAsync<ArangoRequestException>(() => single.Server.InsertAsync("orders", new JsonObject()));

        Assert.Equal(22, failure.Response!.ErrorNumber);
    }

    [Fact]
    public async Task On_a_release_build_a_point_throws_an_exception_that_skips_a_test()
    {
        var options = StartupOptions.None.With("emulator.failure-tests", "false");
        await using var lab = new Lab();
        await using var single = await lab.Starter.StartAsync(Lab.SingleServer with { Options = options });

        var failure = await Assert.ThrowsAsync<FailurePointException>(() => single.FailurePoints.SetAsync(single.Server, "queueFull"));

        Assert.True(TestSkippedException.Skips(failure));
        Assert.False(TestSkippedException.Skips(new InvalidOperationException("The application failed.", failure.InnerException)));
        await Assert.ThrowsAsync<TestSkippedException>(
            () => lab.Starter.StartAsync(Lab.SingleServer with { Options = options.With("server.failure-point", "queueFull") }));
    }

    private sealed class WithFailurePoints : Shop.Small
    {
        protected override SingleServerSpec Configure(SingleServerSpec spec) =>
            base.Configure(spec) with { Options = StartupOptions.None.With("emulator.failure-tests", "true") };
    }
}
