using System.Text;
using System.Text.Json.Nodes;
using Armadillo.Testing.RabbitMq.Specs;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.RabbitMq.Tests;

public sealed class RabbitMqSpecTests : IDisposable
{
    /// <summary>The hash is the example of RabbitMQ's documentation, for the password <c>test12</c>.</summary>
    internal const string Definitions = """
        {
          // An exchange of a plugin.
          "users": [{ "name": "guest", "password_hash": "kI3GCqW5JLMJa4iX1lo7X4D6XbYqlLgxIs30+P6tENUV2POR", "tags": [] }],
          "vhosts": [{ "name": "läden" }],
          "permissions": [{ "user": "guest", "vhost": "läden", "configure": ".*", "write": ".*", "read": ".*" }],
          "exchanges": [{ "name": "spread", "vhost": "läden", "type": "x-consistent-hash", "durable": true, "auto_delete": false }],
          "queues": [{ "name": "shards", "vhost": "läden", "durable": true, "auto_delete": false, "arguments": {} }],
          "bindings": [{ "source": "spread", "vhost": "läden", "destination": "shards", "destination_type": "queue", "routing_key": "1" }],
        }
        """;

    private readonly string _file = Path.Combine(AppContext.BaseDirectory, $"definitions-{Guid.NewGuid():N}.json");

    public RabbitMqSpecTests() => File.WriteAllText(_file, Definitions.ReplaceLineEndings("\r\n"), Encoding.Unicode);

    public void Dispose() => File.Delete(_file);

    [Fact]
    [Slow]
    public async Task A_plugin_that_has_not_started_fails_the_start()
    {
        var spec = new RabbitMqSpec { Plugins = ["rabbitmq_top", "rabbitmq_typo"] }.ToTopologySpec();
        spec = spec.ReplaceInstance("rabbitmq", server => server with
        {
            // The real server takes seconds to say the same.
            Program = "sh",
            Arguments = static _ => ["-c", "echo '{started_with_plugins,[rabbitmq_top]}'; exec sleep 1000"],
        });
        await using var services = new ServiceCollection().AddArmadillo().BuildServiceProvider();

        var failure = await Assert.ThrowsAnyAsync<Exception>(() => services.GetRequiredService<ITopologyStarter>().StartAsync(spec));

        Assert.Contains("the server does not have rabbitmq_typo", failure.Message, StringComparison.Ordinal);
        Assert.DoesNotMatch("timed out|TimeoutMultiplier", failure.Message);
    }

    [Fact]
    public void What_cannot_work_is_refused_by_name()
    {
        AssertRefused(new() { Password = "hidden", Settings = ["default_pass = other"] }, "Password and the setting 'default_pass' differ");
        AssertRefused(new() { User = "a:b" }, "colon");
        AssertRefused(new() { VirtualHost = ".." }, "VirtualHost is '..'");
        AssertRefused(new() { Plugins = ["a]."] }, "not a valid name");
        AssertRefused(new() { DefinitionsFile = "missing.json" }, Path.Combine(AppContext.BaseDirectory, "missing.json"));
        AssertRefused(new() { DefinitionsFile = _file, Settings = ["definitions.local.path = other.json"] }, "different definitions");
        AssertRefused(new() { Image = "rabbitmq:4", Settings = ["load_definitions = /of/the/image.json"] }, "There are no definitions at");
        AssertRefused(new() { Settings = ["definitions.import_backend = https"] }, "set DefinitionsFile");
        AssertRefused(new() { DefinitionsFile = _file, User = "guest" }, "an unknown password");
        AssertRefused(new() { DefinitionsFile = _file, Password = "hidden" }, "another password");
        Assert.NotNull(new RabbitMqSpec { DefinitionsFile = _file, Password = "test12" }.ToTopologySpec());

        var existing = new RabbitMqSpec { ExistingServer = "amqp://ci:hidden@localhost:1" };
        AssertRefused(existing with { Settings = ["heartbeat = 5"] }, "'heartbeat' cannot apply");
        AssertRefused(existing with { DefinitionsFile = _file }, "users, permissions, which cannot apply");
        AssertRefused(new() { ExistingServer = "amqps://ci:hidden@localhost:1" }, "TLS");
        AssertRefused(new() { ExistingServer = "amqp://ci:hidden@localhost:1/shop" }, "names a virtual host");
        AssertRefused(new() { ExistingServer = "amqp://ci:1#hidden@localhost:1" }, "percent-encoded");

        File.WriteAllText(_file, Definitions, Encoding.Latin1);
        AssertRefused(new() { DefinitionsFile = _file }, "not valid UTF-8");
        File.WriteAllBytes(_file, [.. Encoding.UTF8.Preamble, .. Encoding.Latin1.GetBytes(Definitions)]);
        AssertRefused(new() { DefinitionsFile = _file }, "not valid UTF-8");
        File.WriteAllBytes(_file, Encoding.Unicode.GetBytes("{}"));
        AssertRefused(new() { DefinitionsFile = _file }, "UTF-16");
        File.WriteAllText(_file, "{\n\"users\": hidden }");
        AssertRefused(new() { DefinitionsFile = _file }, "line 2 is not valid JSON");
    }

    [Theory]
    [InlineData("shovel", """{ "src-uri": "amqp://ci:hidden@127.0.0.1:1", "dest-uri": "amqp://" }""", true)]
    [InlineData("shovel", """{ "src-uri": "amqp://", "dest-uri": "amqp://:1/shop" }""", true)]
    [InlineData("federation-upstream", """{ "uri": ["amqp:///shop", "amqps://localhost:1"] }""", true)]
    [InlineData("shovel", """{ "src-uri": "amqp://", "dest-uri": ["amqp:///%2F", "amqp://ci:hidden@/shop?heartbeat=5"] }""", false)]
    public void A_link_in_the_definitions_is_refused_if_it_can_reach_another_broker(string component, string value, bool isRefused)
    {
        File.WriteAllText(_file, $$"""{ "parameters": [{ "component": "{{component}}", "name": "mover", "value": {{value}} }] }""");
        var spec = new RabbitMqSpec { DefinitionsFile = _file };

        if (isRefused)
        {
            AssertRefused(spec, $"{component} 'mover' of the definitions connects to another broker");
        }
        else
        {
            Assert.NotNull(spec.ToTopologySpec());
        }
    }

    [Theory]
    [InlineData("shop", "sales: ^orders$", "")]
    [InlineData("other", "billing: ^own, sales: ^own", "administrator")]
    [NeedsNoServer]
    public void Only_a_user_that_the_definitions_lack_gets_permissions(string user, string permissions, string tags)
    {
        var content = JsonNode.Parse("""
            {
              "users": [{ "name": "shop", "password": "secret", "tags": "" }],
              "vhosts": [{ "name": "billing" }, { "name": "sales" }],
              "permissions": [{ "user": "shop", "vhost": "sales", "configure": "^orders$", "write": ".*", "read": ".*" }]
            }
            """)!.AsObject();
        var settings = new RabbitMqSettings(new() { User = user, Settings = ["default_permissions.configure = ^own"] });
        var definitions = new StartupDefinitions(content, settings);

        var complete = definitions.Complete("secret");

        var own = complete["permissions"]!.AsArray().Where(item => $"{item!["user"]}" == user);
        Assert.Equal(permissions, string.Join(", ", own.Select(item => $"{item!["vhost"]}: {item["configure"]}")));
        Assert.Equal(tags, $"{complete["users"]!.AsArray().Single(item => $"{item!["name"]}" == user)!["tags"]}");
        Assert.StartsWith(definitions.VirtualHost, permissions, StringComparison.Ordinal);
    }

    [Fact]
    [NeedsNoServer]
    public void Lists_can_be_configured_as_arrays_or_with_semicolons()
    {
        var services = new ServiceCollection().AddArmadillo().AddArmadilloSection<RabbitMqSpec>("RabbitMq");
        Add(new() { ["RabbitMq:Plugins:0"] = "replaced", ["RabbitMq:Settings:0"] = "a = 1;2", ["RabbitMq:Settings:1"] = "b = 3" });
        Add(new() { ["RabbitMq:Plugins"] = "rabbitmq_top; rabbitmq_mqtt", ["RabbitMq:Password"] = "hidden" });
        using var provider = services.BuildServiceProvider();

        var spec = provider.GetConfiguredSpec<RabbitMqSpec>();

        Assert.Equal(["rabbitmq_top", "rabbitmq_mqtt"], spec.Plugins);
        Assert.Equal(["a = 1;2", "b = 3"], spec.Settings);
        Assert.Equal("hidden", spec.Password);
        Assert.DoesNotContain("hidden", spec.ToString(), StringComparison.Ordinal);

        void Add(Dictionary<string, string?> values) =>
            services.AddArmadilloConfiguration(new ConfigurationBuilder().AddInMemoryCollection(values).Build(), "test");
    }

    private static void AssertRefused(RabbitMqSpec spec, string cause)
    {
        var failure = Assert.Throws<SpecException>(spec.ToTopologySpec);
        Assert.Contains(cause, failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", failure.Message, StringComparison.Ordinal);
    }
}
