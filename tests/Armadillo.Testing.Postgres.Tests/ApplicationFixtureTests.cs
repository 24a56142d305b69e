using Armadillo.Testing.WebProgram;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests;

public sealed class ApplicationFixtureTests
{
    [Fact]
    public async Task The_application_gets_its_settings_and_the_peer_port_of_its_database_under_every_name_of_its_environment()
    {
        await using var till = new TestingTill();
        await till.StartAsync();

        Assert.Equal("testing", await till.HttpClient.GetStringAsync("/setting/Greeting"));
        var allocation = till.Topology["postgres"].Plan.Allocation;
        Assert.NotEqual(allocation.Port, allocation.PeerPort);
        foreach (var name in new[] { "Archive", "Till", "Stock", "OnlyForTesting" })
        {
            var address = new NpgsqlConnectionStringBuilder(await till.HttpClient.GetStringAsync($"/setting/ConnectionStrings.{name}"));
            Assert.Equal(("test_1", allocation.PeerPort), (address.Database, address.Port));
        }

        Assert.Equal("127.0.0.1:6379,abortConnect=false", await till.HttpClient.GetStringAsync("/setting/ConnectionStrings.Cache"));
    }

    [Fact]
    public async Task A_crash_is_reported_with_its_exception()
    {
        await using var program = new Plain();
        await program.StartAsync();

        await Assert.ThrowsAsync<HttpRequestException>(() => program.HttpClient.GetStringAsync("/crash"));
        var crash = await Assert.ThrowsAsync<InstanceCrashedException>(() => program.Topology.CancelOnCrashAsync(token => Task.Delay(Timeout.Infinite, token)));

        Assert.Contains("The till is empty.", crash.Message, StringComparison.Ordinal);
        program.Topology.CrashReports.Accept();
    }

    [AllowLinkFaults]
    private sealed class TestingTill() : ApplicationFixture<Settings>(Migration.FromFile("schema.sql"))
    {
        protected override DotnetApplicationSpec Configure(DotnetApplicationSpec spec) =>
            spec with { Environment = new Dictionary<string, string> { ["DOTNET_ENVIRONMENT"] = "Testing" } };
    }

    /// <summary>Writes no core file, which would stay in the application's project folder if temporary files are on another disk.</summary>
    private sealed class Plain : ApplicationFixture<Settings>
    {
        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<ArmadilloOptions>(options => options.Crashes.MaxCoreBytes = 0);
    }
}
