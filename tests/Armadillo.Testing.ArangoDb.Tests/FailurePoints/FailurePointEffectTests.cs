using System.Text.Json.Nodes;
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
        string[] names = ["insert", "modify", "remove"];

        foreach (var name in names)
        {
            var output = await tests.RunAsync(async () =>
            {
                var server = tests.Fixture.Server;
                await tests.Fixture.FailurePoints.SetAsync(server, $"RocksDBCollection::{name}Fail1Always");

                ArangoResponse[] responses =
                [
                    await server.SendAsync(HttpMethod.Post, Orders, new JsonObject()),
                    await server.SendAsync(HttpMethod.Patch, $"{Orders}/1", new JsonObject { ["paid"] = true }),
                    await server.SendAsync(HttpMethod.Delete, $"{Orders}/2"),
                ];

                Assert.Equal(
                    names.Select(kind => kind == name ? (500, 22) : (202, 0)),
                    responses.Select(response => (response.Status, response.ErrorNumber ?? 0)));
            });

            Assert.DoesNotContain("a real server differs", output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task The_output_says_when_a_failure_point_acts_differently_on_a_real_server()
    {
        await using var tests = new TestSeries<WithFailurePoints>(() => new());

        var output = await tests.RunAsync(async () =>
        {
            await using var point = await tests.Fixture.FailurePoints.SetAsync(tests.Fixture.Server, "FailAfterAllCommits");
        });

        Assert.Contains(
            "a real server differs from the emulator: there, the failure point FailAfterAllCommits acts only at the end of a truncation",
            output,
            StringComparison.Ordinal);
    }

    private sealed class WithFailurePoints : Shop.OnSingleServer
    {
        protected override SingleServerSpec Configure(SingleServerSpec spec) =>
            base.Configure(spec) with { Options = StartupOptions.None.With("emulator.failure-tests", "true") };
    }
}
