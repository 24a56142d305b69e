using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Tests.Processes;

namespace Armadillo.ArangodEmulator.Tests.Options;

/// <summary>--dump-options, compared with the dumps of real servers.</summary>
public sealed class OptionDumpTests
{
    // The dumps were made in containers, whose configuration file sets these.
    private static readonly string[] _configured =
    [
        "database.directory", "javascript.app-path", "javascript.startup-directory", "log", "log.file", "log.level", "server.endpoint", "working-directory",
    ];

    [ConformanceTheory]
    [InlineData("3.10.5", "3.11")]
    [InlineData("3.11.14", "3.11")]
    [InlineData("3.12.5", "3.12")]
    [InlineData("4.0.0", "4.x")]
    public async Task The_options_of_a_version_are_those_that_a_real_server_lists(string version, string recorded)
    {
        var options = await DumpOptionsAsync(version);

        var expected = ConformanceData.ReadJson($"arangod-options-{recorded}.json").AsObject();
        Assert.Equal(expected.Select(static o => o.Key).Order(), options.Select(static o => o.Key).Where(static n => !n.StartsWith("emulator.", StringComparison.Ordinal)).Order());
        foreach (var (name, attributes) in expected)
        {
            foreach (var (key, value) in attributes!.AsObject())
            {
                if (key != "default" || !_configured.Contains(name))
                {
                    Assert.True(JsonNode.DeepEquals(value, options[name]![key]), $"{key} of {name} is {options[name]![key]?.ToJsonString()} instead of {value?.ToJsonString()}");
                }
            }
        }
    }

    [Theory]
    [InlineData("3.11.14", false, true)]
    [InlineData("3.12.5", true, true)]
    [InlineData("4.0.0", true, false)]
    public async Task The_dump_describes_the_options_of_the_requested_version(string version, bool hasOptionsApi, bool hasFoxx)
    {
        var options = await DumpOptionsAsync(version);

        Assert.Equal((hasOptionsApi, hasFoxx), (options.ContainsKey("server.options-api"), options.ContainsKey("foxx.queues")));
        var size = options["agency.size"]!;
        Assert.Equal(("uint64", 1, true), ((string?)size["type"], (int?)size["default"], (bool?)size["requiresValue"]));
        Assert.Equal("agent", (string?)Assert.Single(size["component"]!.AsArray()));
    }

    [Theory]
    [InlineData("--version")]
    [InlineData("--version-json")]
    public async Task The_version_that_was_asked_for_is_answered(string question)
    {
        await using var process = EmulatorProcess.Start(question, "--emulator.version", "3.11.14");
        Assert.Equal(0, await process.WaitForExitAsync());
        await process.WaitForAsync("3.11.14");
    }

    private static async Task<JsonObject> DumpOptionsAsync(string version)
    {
        await using var process = EmulatorProcess.Start("--emulator.version", version, "--dump-options");
        Assert.Equal(0, await process.WaitForExitAsync());
        return JsonNode.Parse(string.Join('\n', process.Output))!.AsObject();
    }
}
