using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.ArangoDb;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Windows.Scenarios;

public sealed class CrashScenarios : Scenario
{
    [Fact]
    public async Task An_exit_code_has_its_meaning_and_a_command_for_PowerShell()
    {
        var report = await CrashAsync(Command("exit", "C0000005"));

        Assert.Contains("exit code 0xC0000005", report.Summary, StringComparison.Ordinal);
        Assert.StartsWith("access violation", report.Meaning, StringComparison.Ordinal);
        Assert.Matches(@"^cd -LiteralPath '.+'; .*\$\{env:TEMP\} = '.+'; & '.+dotnet\.exe' .+ exit C0000005$", report.RestartCommand);
    }

    [Fact]
    public async Task The_message_shows_the_exception()
    {
        var error = await Assert.ThrowsAsync<TopologyStartException>(() => StartAsync(Command("throw")));

        Assert.Contains("System.InvalidOperationException: The till is empty.", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_message_shows_the_exception_of_an_arangod_that_dies_when_it_is_asked_for_its_options()
    {
        var arangod = Path.Combine(Directory.CreateTempSubdirectory().FullName, "arangod.cmd");
        await File.WriteAllTextAsync(arangod, $"@\"{Dotnet}\" \"{ServerAssembly}\" throw\r\n");
        var spec = new SingleServerSpec { Arangod = Arangod.FromPath(arangod) };

        var error = await Assert.ThrowsAsync<SpecException>(() => Services.GetRequiredService<IArangoStarter>().StartAsync(spec));

        Assert.Contains("System.InvalidOperationException: The till is empty.", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_error_of_Winsock_is_a_port_conflict()
    {
        using var first = new TcpListener(IPAddress.Loopback, 0);
        first.Start();
        using var second = new TcpListener((IPEndPoint)first.LocalEndpoint);

        var error = Assert.Throws<SocketException>(second.Start);

        Assert.True(WebServer().ToInstanceSpec().IsPortConflict(new(1, null, false, default), [error.ToString()]), error.ToString());
    }

    [Fact]
    public async Task The_emulator_reports_its_metrics_and_its_crash()
    {
        var spec = new SingleServerSpec
        {
            Arangod = Arangod.Emulator(),
            Options = StartupOptions.None.With("emulator.failure-tests", "true"),
        };
        await using var single = await Services.GetRequiredService<IArangoStarter>().StartAsync(spec);

        var metrics = await single.Server.HttpClient.GetStringAsync("/_admin/metrics/v2");
        var report = await single.FailurePoints.CrashAsync(single.Server);

        Assert.Contains("arangodb_file_descriptors_current", metrics, StringComparison.Ordinal);
        Assert.Contains("{crash}", report.ToText(), StringComparison.Ordinal);
    }

    private async Task<CrashReport> CrashAsync(ServerSpec spec)
    {
        var error = await Assert.ThrowsAsync<TopologyStartException>(() => StartAsync(spec));
        return Assert.IsType<InstanceCrashedException>(error.Problems[0]).Report;
    }
}
