using Armadillo.Testing.WebProgram;
using Armadillo.Testing.WorkerProgram;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Kits.Tests;

public sealed class Applications() : SystemFixture(
    new ApplicationSpec<Settings>("testing") { Environment = { ["ASPNETCORE_ENVIRONMENT"] = "Testing" } },
    new ApplicationSpec<Settings>("endpoints") { Arguments = ["--environment", "Endpoints"] },
    new ApplicationSpec<Worker>("worker")
    {
        Environment = { ["ASPNETCORE_ENVIRONMENT"] = "Staging" },
        Readiness = Condition.LogLine("Content root path"),
    });

[Needs("postgres", "redis-server")]
public sealed class ApplicationTests(Applications applications) : IClassFixture<Applications>
{
    [Fact]
    public async Task An_application_runs_in_its_environment_and_on_its_port_whatever_its_settings_name() =>
        Assert.Equal("testing", await applications["testing"].HttpClient.GetStringAsync("/setting/Greeting"));

    [Fact]
    public async Task Each_endpoint_of_Kestrel_gets_a_port_and_the_main_one_speaks_plain_HTTP()
    {
        var application = applications["endpoints"];
        var ports = application.Plan.Allocation;

        Assert.Equal(["main", "secure", "grpc"], ports.Ports.Select(port => port.Key));
        Assert.Equal(application.Access["url"], await application.HttpClient.GetStringAsync("/setting/Kestrel.Endpoints.Site.Url"));
        Assert.Equal("hello", await application.HttpClient.GetStringAsync($"http://127.0.0.1:{ports.GetPort("secure")}/setting/Greeting"));
    }

    [Fact]
    public void A_worker_beside_a_web_application_has_its_own_dependencies()
    {
        Assert.False(File.Exists(Path.Combine(AppContext.BaseDirectory, "Microsoft.Extensions.Hosting.dll")));
        Assert.Contains(applications["worker"].Log.Tail(20), line => line.Text.EndsWith("environment: Staging", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_crash_is_reported_with_its_exception()
    {
        await using var system = new WithoutCoreFiles();
        await system.StartAsync();

        await Assert.ThrowsAsync<HttpRequestException>(() => system["web"].HttpClient.GetStringAsync("/crash"));
        var crash = await Assert.ThrowsAsync<InstanceCrashedException>(
            () => system.Topology.CancelOnCrashAsync(token => Task.Delay(Timeout.Infinite, token)));

        Assert.Contains("The till is empty.", crash.Message, StringComparison.Ordinal);
        system.Topology.CrashReports.Accept();
    }

    /// <summary>A core file would stay in the application's project folder if temporary files are on another disk.</summary>
    private sealed class WithoutCoreFiles() : SystemFixture(new ApplicationSpec<Settings>("web"))
    {
        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<ArmadilloOptions>(options => options.Crashes.MaxCoreBytes = 0);
    }
}
