using System.Diagnostics;

namespace Armadillo.Testing.Windows.Scenarios;

public sealed class HostDeathScenarios : Scenario
{
    private const string Prefix = "servers: ";

    [Fact]
    public async Task Servers_and_their_children_end_with_a_killed_test_host()
    {
        string[] arguments = [GetType().Assembly.Location, "-explicit", "only", "-method", $"*.{nameof(Start_a_server_and_hang)}"];
        using var host = Process.Start(new ProcessStartInfo(Dotnet, arguments) { RedirectStandardError = true })!;
        var line = await host.StandardError.ReadLineAsync();
        Assert.StartsWith(Prefix, line, StringComparison.Ordinal);
        var processes = line![Prefix.Length..].Split(' ').Select(Open).ToList();
        Assert.DoesNotContain(processes, process => process.HasExited);

        host.Kill();

        await Task.WhenAll(processes.Select(process => process.WaitForExitAsync())).WaitAsync(TimeSpan.FromMinutes(1));
    }

    [Fact(Explicit = true)]
    public async Task Start_a_server_and_hang()
    {
        var web = (await StartAsync(WebServer()))["web"];
        await using (var error = new StreamWriter(Console.OpenStandardError()))
        {
            await error.WriteLineAsync($"{Prefix}{web.ProcessId} {await web.HttpClient.GetStringAsync("/child")}");
        }

        await Task.Delay(Timeout.Infinite);
    }
}
