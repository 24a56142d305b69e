using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Windows.Scenarios;

public sealed class LaunchScenarios : Scenario
{
    private static readonly string[] _arguments =
        ["plain", "two words", "", "a&b", "a|b>c", "^caret", "%PATH%", "100%", "!PATH!", "a\"quote", "\"&echo&\"", @"a b\", "x=1,2;3"];

    [Fact]
    public async Task A_batch_file_is_found_on_PATH_and_its_arguments_stay_text()
    {
        var directory = Directory.CreateTempSubdirectory("Tools & (more) ").FullName;
        await File.WriteAllTextAsync(Path.Combine(directory, "serve"), "#!/bin/sh\n");
        await File.WriteAllTextAsync(Path.Combine(directory, "serve.cmd"), $"@\"{Dotnet}\" \"{ServerAssembly}\" %*\r\n");
        await File.WriteAllTextAsync(Path.Combine(directory, "check.cmd"), "@echo %1\r\n");
        Environment.SetEnvironmentVariable("PATH", $"{directory};{Environment.GetEnvironmentVariable("PATH")}");

        // Unlike that of Windows, Wine's cmd.exe expands the value of a variable again, so no percent sign survives it.
        var arguments = Array.FindAll(_arguments, argument => !argument.Contains('%', StringComparison.Ordinal));
        var spec = WebServer() with { Program = "serve", Arguments = arguments };

        await using var topology = await StartAsync(spec with
        {
            Readiness = spec.Readiness!.Then(Condition.Command("check", ["a&b"], new("^\"a&b\""))),
        });

        Assert.Equal(arguments, (await topology["web"].HttpClient.GetStringAsync("/arguments")).Split('\n'));
        await AssertCleanStopAsync(topology);
    }

    [Fact]
    public async Task An_executable_is_found_without_its_extension_and_gets_its_arguments()
    {
        await using var topology = await StartAsync(WebServer(_arguments) with { Program = Path.ChangeExtension(Dotnet, null) });

        Assert.Equal(_arguments, (await topology["web"].HttpClient.GetStringAsync("/arguments")).Split('\n'));
    }

    [Fact]
    public async Task The_lines_of_a_log_file_and_those_of_the_server_do_not_overwrite_each_other()
    {
        await using var topology = await StartAsync(WebServer() with { LogFiles = ["{data}/own.log"] });
        var web = topology["web"];

        await File.WriteAllTextAsync(Path.Combine(web.Directories.Data, "own.log"), "a line of the log file\n");
        await topology.WaitAsync(Condition.LogLine("a line of the log file"), web, TimeSpan.FromMinutes(1));
        await web.HttpClient.GetStringAsync("/log-error");

        await topology.WaitAsync(Condition.LogLine("^an error$"), web, TimeSpan.FromMinutes(1));
    }

    [Theory]
    [InlineData(false, "administrator: True")]
    [InlineData(true, "administrator: False")]
    public async Task A_server_can_run_without_the_rights_of_an_administrator(bool drops, string expected)
    {
        var instance = Command("privileges").ToInstanceSpec() with { DropAdministratorRights = drops };

        await using var topology = await Services.GetRequiredService<ITopologyStarter>()
            .StartAsync(new TopologySpec { Name = "rights", Instances = [instance] });

        Assert.Equal(expected, Assert.Single(topology.Instances[0].Log.Tail(5)).Text);
    }
}
