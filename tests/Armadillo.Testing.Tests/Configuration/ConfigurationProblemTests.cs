using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Configuration;

public sealed class ConfigurationProblemTests : IDisposable
{
    private const string Changelog = "CHANGELOG.md lists the settings that were removed.";

    private readonly TestConfiguration _configuration = new();

    public void Dispose() => _configuration.Dispose();

    [Theory]
    [InlineData("TimeoutMultipler", "TimeoutMultiplier")]
    [InlineData("Port", "Ports")]
    [InlineData("Tests:Leftover", "Tests:Leftovers")]
    [InlineData("Ports:First", "Ports")]
    public void An_unknown_key_is_an_error_that_names_the_nearest_key(string key, string nearest)
    {
        var names = key.Split(':');
        _configuration.WithFile("{" + string.Join(": {", names.Select(name => $"\"{name}\"")) + ": 3" + new string('}', names.Length));

        Assert.Equal(
            [$"The key '{key}' in <dir>/armadillo.json is not a setting. Did you mean '{nearest}'? {Changelog}"],
            _configuration.GetProblems());
    }

    [Theory]
    [InlineData("ARMADILLO_TIMEOUT_MULTIPLER", "ARMADILLO_TIMEOUT_MULTIPLIER")]
    [InlineData("ARMADILLO_LOGLINESINMEMOR", "ARMADILLO_LOG_LINES_IN_MEMORY")]
    [InlineData("ARMADILLO_TESTS__LEFTOVER", "ARMADILLO_TESTS__LEFTOVERS")]
    [InlineData("ARMADILLO_LIFECYCL__START_TIMEOUT", "ARMADILLO_LIFECYCLE__START_TIMEOUT")]
    public void A_misspelled_variable_is_an_error_that_names_the_nearest_variable(string name, string nearest) =>
        Assert.Equal(
            [$"The variable {name} is not a setting. Did you mean {nearest}? {Changelog}"],
            _configuration.WithVariable(name, "3").GetProblems());

    [Theory]
    [InlineData("ARMADILLO_HOME", "/opt/armadillo")]
    [InlineData("ARMADILLO_DB_PASSWORD", "hunter2")]
    [InlineData("ARMADILLO_INSTANCE", "inherited")]
    [InlineData("ARMADILLO_ARANGOD", "emulator")]
    [InlineData("ARMADILLO_ARANGODB__CLUSTER__NOTHING", "1")]
    [InlineData("ARMADILLO_ARANGODB__START_TIMEOUT", "2m")]
    [InlineData("ARMADILLO_POSTGRES__START_TIMEOUT", "2m")]
    public void Unrelated_variables_are_ignored(string name, string value) => Assert.Equal(500, _configuration.WithVariable(name, value).GetOptions().LogLinesInMemory);

    [Fact]
    public void A_section_of_an_unused_kit_is_ignored() =>
        Assert.Equal(20, _configuration.WithFile("""{ "ArangoDb": { "Cluster": { "DbServers": 5 } }, "LogLinesInMemory": 20 }""").GetOptions().LogLinesInMemory);

    [Theory]
    [InlineData("TIMEOUT_MULTIPLIER", "three", "a number")]
    [InlineData("LOG_LINES_IN_MEMORY", "10.5", "a whole number")]
    [InlineData("RUN_TIMEOUT", "30", "a duration such as 500ms, 90s, 2m, 1h, 00:01:30 or infinite")]
    [InlineData("RETENTION", "Never", "DeleteWhenClean, Keep or Delete")]
    [InlineData("RETENTION", "1", "DeleteWhenClean, Keep or Delete")]
    [InlineData("TESTS__RESERVED_MEMORY_PER_INSTANCE", "1GB", "a number of bytes such as 4294967296, 512MiB or 4GiB")]
    public void An_invalid_value_is_an_error_that_names_the_expected_format(string name, string value, string expected) =>
        Assert.Equal([$"The variable ARMADILLO_{name} is '{value}'; it must be {expected}."], _configuration.WithVariable($"ARMADILLO_{name}", value).GetProblems());

    [Fact]
    public void A_value_that_cannot_be_converted_is_an_error_with_the_reason() => Assert.Equal(
        ["The variable ARMADILLO_PORTS cannot be used: '20000' is not a range of ports such as 20000-32767."], _configuration.WithVariable("ARMADILLO_PORTS", "20000").GetProblems());

    [Theory]
    [InlineData("TIMEOUT_MULTIPLIER", "101", "TimeoutMultiplier is 101")]
    [InlineData("SWEEP_SHARD", "5/4", "SweepShard is '5/4'; it must be")]
    [InlineData("SWEEP_SHARD", " ", "SweepShard is ' '; it must be")]
    [InlineData("PORTS", "3000-2999", "Ports is 3000-2999")]
    [InlineData("ROOT_DIRECTORY", "/no/such/root", "RootDirectory is '/no/such/root', which does not exist")]
    public void A_value_out_of_range_is_rejected_by_options_validation(string name, string value, string problem) => Assert.StartsWith(
        problem, Assert.Throws<Microsoft.Extensions.Options.OptionsValidationException>(() => _configuration.WithVariable($"ARMADILLO_{name}", value).GetOptions()).Message, StringComparison.Ordinal);

    [Fact]
    public void All_problems_are_reported_at_once_when_the_starter_is_resolved()
    {
        _configuration.WithFile("""{ "TimeoutMultiplier": "fast", "Retain": true }""").WithVariable("ARMADILLO_PORT", "8529");
        using var services = _configuration.Build();

        var message = Assert.Throws<ConfigurationException>(() => services.GetRequiredService<ITopologyStarter>()).Message;

        Assert.Equal(
            $"""
            The configuration has 3 problems:
              - The key 'Retain' in <dir>/armadillo.json is not a setting. Did you mean 'Retention'? {Changelog}
              - The variable ARMADILLO_PORT is not a setting. Did you mean ARMADILLO_PORTS? {Changelog}
              - The key 'TimeoutMultiplier' in <dir>/armadillo.json is 'fast'; it must be a number.
            """,
            message.Replace(_configuration.Directory, "<dir>", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("{\n  \"Ports\": 20000-\n}", "LineNumber: 1")]
    [InlineData("[1]", "Top-level JSON element must be an object")]
    [InlineData("""{ "Ports": "1-2", "ports": "3-4" }""", "duplicate key 'ports'")]
    public void A_file_that_cannot_be_read_is_an_error_with_its_path(string json, string reason)
    {
        var problem = Assert.Single(_configuration.WithFile(json).GetProblems());

        Assert.StartsWith("The file <dir>/armadillo.json cannot be read: ", problem, StringComparison.Ordinal);
        Assert.Contains(reason, problem, StringComparison.Ordinal);
    }

    [Fact]
    public void A_missing_file_in_ARMADILLO_CONFIG_is_an_error() => Assert.Equal(
        ["The variable ARMADILLO_CONFIG is 'ci.json', but there is no file <dir>/ci.json. "
            + "Set it to the path of a JSON file; a relative path starts at the directory of the test assembly."],
        _configuration.WithVariable("ARMADILLO_CONFIG", "ci.json").GetProblems());

    [Fact]
    public void Errors_in_a_given_configuration_contain_its_name()
    {
        var given = new ConfigurationBuilder().AddInMemoryCollection(new Dictionary<string, string?> { ["Port"] = "1" }).Build();

        Assert.Equal(
            [$"The key 'Port' in the tests' settings is not a setting. Did you mean 'Ports'? {Changelog}"],
            _configuration.GetProblems(services => services.AddArmadilloConfiguration(given, "the tests' settings")));
    }

    [Fact]
    public void Each_service_provider_reads_its_own_environment()
    {
        using var other = new TestConfiguration();

        Assert.Equal((2, 3), (
            _configuration.WithVariable("ARMADILLO_TIMEOUT_MULTIPLIER", "2").GetOptions().TimeoutMultiplier,
            other.WithVariable("ARMADILLO_TIMEOUT_MULTIPLIER", "3").GetOptions().TimeoutMultiplier));
    }
}
