namespace Armadillo.Testing.Containers.Tests.Compose;

/// <summary>Unusual ways to write a compose file, and files that must be rejected.</summary>
public sealed class ComposeSyntaxTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("compose-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData("2.50", "2.5")]
    [InlineData("0xff", "255")]
    [InlineData("0o10", "8")]
    [InlineData("2e2", "200")]
    [InlineData("False", "false")]
    [InlineData("off", "off")]
    [InlineData("5$$", "5$")]
    [InlineData("'${COMPOSE_SYNTAX_UNSET:-{inner{most}}}'", "{inner{most}}")]
    public void The_value_of_an_environment_variable_is_converted_to_text(string value, string expected) =>
        Assert.Equal(expected, ReadService($"environment:\n      VALUE: {value}").Environment(null!).ToDictionary()["VALUE"]);

    [Theory]
    [InlineData("PAIR=key=value", "key=value")]
    [InlineData("PAIR=", "")]
    [InlineData("PAIR='quoted'", "'quoted'")]
    public void An_item_of_an_environment_list_is_split_at_its_first_equals_sign(string item, string expected) =>
        Assert.Equal(expected, ReadService($"environment:\n      - {item}").Environment(null!).ToDictionary()["PAIR"]);

    [Theory]
    [InlineData("command: null", "")]
    [InlineData("command: [serve, --fast, ]", "serve|--fast")]
    [InlineData("command: serve --fast > log", "serve|--fast")]
    public void A_command_is_split_into_arguments(string key, string expected) =>
        Assert.Equal(expected, string.Join('|', ReadService(key).Arguments(null!)));

    [Fact]
    public void The_documents_of_one_file_are_merged() => Assert.Equal(
        ["store", "web"],
        Read("services: { web: { image: shop } }\n---\nservices: { store: { image: redis } }").Instances.Select(i => i.Name).Order());

    [Theory]
    [InlineData("command: [serve, ~]")]
    [InlineData("hostname: `reserved in YAML`")]
    [InlineData("hostname: 'unclosed")]
    [InlineData("labels: { <<: 5 }")]
    [InlineData("restart: true")]
    [InlineData("secrets: [undefined]")]
    [InlineData("volumes: ./cache:/cache")]
    [InlineData("volumes: ['./cache:/cache:ro:extra']")]
    [InlineData("ports: [~]")]
    [InlineData("ulimits: { nproc: { hard: 100 } }")]
    [InlineData("healthcheck: { test: ping, retries: often }")]
    [InlineData("healthcheck: { test: ping, interval: 2 days }")]
    public void An_invalid_key_is_reported_with_file_and_line(string key) => AssertRejected(() => ReadService(key));

    [Theory]
    [InlineData("")]
    [InlineData("services: none")]
    [InlineData("services: { 42: { image: shop } }")]
    [InlineData("x-loop: &loop [*loop]\nservices: { web: { image: shop } }")]
    public void An_invalid_file_is_reported_with_file_and_line(string text) => AssertRejected(() => Read(text));

    [Theory]
    [InlineData("[{0}, {0}]", "x-last: *a60", "more than 1,000,000 values")]
    [InlineData("{{ a: {{ <<: {0} }}, b: {{ <<: {0} }} }}", "x-last: *a60", "more than 1,000,000 values")]
    [InlineData("[{0}, {0}]", "? *a60 : value", "the key is not a text")]
    public void Aliases_that_double_on_each_line_are_refused(string level, string last, string expected)
    {
        var error = Assert.Throws<SpecException>(() => Read($"{ChainAliases(level)}\n{last}\nservices: {{ web: {{ image: shop }} }}"));

        Assert.Contains(expected, Assert.Single(error.Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void A_mapping_that_is_merged_many_times_is_read_once()
    {
        var topology = Read($"{ChainAliases("{{ <<: [{0}, {0}] }}")}\nservices: {{ web: *a60 }}");

        Assert.Equal("shop", Assert.Single(topology.Instances).Container!.Image);
    }

    private static string ChainAliases(string level) => "x-0: &a0 { image: shop }\n" + string.Join('\n', Enumerable.Range(1, 60)
        .Select(number => $"x-{number}: &a{number} {string.Format(null, level, $"*a{number - 1}")}"));

    private static void AssertRejected(Func<object> read) =>
        Assert.All(Assert.Throws<SpecException>(read).Problems, problem => Assert.Matches(@"compose\.yaml:\d+: ", problem));

    private InstanceSpec ReadService(string key) => Assert.Single(Read($"services:\n  web:\n    image: shop\n    {key}\n").Instances);

    private TopologySpec Read(string text)
    {
        var file = Path.Combine(_directory, "compose.yaml");
        File.WriteAllText(file, text);
        return new ComposeSpec(file).ToTopologySpec();
    }
}
