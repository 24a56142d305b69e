using Armadillo.ArangodEmulator.Debugging;
using Armadillo.ArangodEmulator.Tests.Processes;
using static Armadillo.ArangodEmulator.Tests.Databases.DatabaseTests;

namespace Armadillo.ArangodEmulator.Tests.Debugging;

public sealed class WriteFailurePointTests
{
    [Fact]
    public void Without_the_suffix_Always_a_point_fails_about_6_of_1000_writes_of_its_kind()
    {
        var points = new ArangodEmulator.Debugging.FailurePoints(new Random(103));
        points.Add("RocksDBCollection::modifyFail3");

        Assert.InRange(Enumerable.Range(0, 100_000).Count(_ => points.Fails(WriteFailurePoints.Modify)), 500, 700);
        Assert.Equal(0, Enumerable.Range(0, 100_000).Count(_ => points.Fails(WriteFailurePoints.Insert)));
    }

    [Fact]
    public async Task A_startup_option_sets_a_point()
    {
        await using var server = await SingleServer.ReadyAsync(
            "--server.authentication", "false", "--emulator.failure-tests", "true",
            "--server.failure-point", "RocksDBCollection::insertFail2Always");
        await PostAsync(server, "/_api/collection", """{"name":"products"}""");

        Assert.Equal((500, 22L), Error(await PostAsync(server, "/_api/document/products", "{}")));
    }

    [Fact]
    public async Task A_release_build_does_not_know_the_option()
    {
        await using var process = EmulatorProcess.Start("--server.failure-point", "queueFull");

        var (code, errors) = await process.WaitForEndAsync();

        Assert.Equal(3, code);
        Assert.Contains("unknown option '--server.failure-point'", errors, StringComparison.Ordinal);
    }
}
