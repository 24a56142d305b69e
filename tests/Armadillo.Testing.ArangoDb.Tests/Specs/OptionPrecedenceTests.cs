using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Tests.Specs;

public sealed class OptionPrecedenceTests : IAsyncLifetime
{
    private readonly Lab _lab = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _lab.DisposeAsync().AsTask();

    [Fact]
    public async Task Options_in_the_spec_override_defaults_and_role_options_override_both()
    {
        using var plan = await _lab.PlanAsync(Lab.Cluster with
        {
            Options = StartupOptions.None.With("log.color", "true").With("log.level", "info").With("agency.size", "5"),
            AgentOptions = StartupOptions.None.With("log.level", "trace", "agency=debug"),
            CoordinatorOptions = StartupOptions.None.With("--foxx.force-update-on-startup", "false"),
        });

        Assert.All(plan.Instances, i => Assert.Equal(["--log.color=true"], GetArguments(i, "log.color")));
        Assert.All(plan.Instances.Where(i => i.Spec.Role != "agent"), i => Assert.Equal(["--log.level=info"], GetArguments(i, "log.level")));
        Assert.All(plan.Instances.Where(i => i.Spec.Role == "agent"), i => Assert.Equal(["--log.level=trace", "--log.level=agency=debug"], GetArguments(i, "log.level")));
        Assert.Equal(["--agency.size=5"], GetArguments(plan.Instances[0], "agency.size"));
        var coordinator = plan.Instances.Single(i => i.Spec.Role == "coordinator");
        Assert.Equal(["--foxx.force-update-on-startup=false"], GetArguments(coordinator, "foxx.force-update-on-startup"));
    }

    [Fact]
    public async Task Role_options_apply_only_to_their_role()
    {
        using var plan = await _lab.PlanAsync(Lab.Cluster with
        {
            AgentOptions = StartupOptions.None.With("log.line-number", "true"),
            DbServerOptions = StartupOptions.None.With("log.thread", "false"),
            CoordinatorOptions = StartupOptions.None.With("log.role", "true"),
        });

        Assert.All(plan.Instances, i => Assert.Equal(i.Spec.Role == "agent", GetArguments(i, "log.line-number").Any()));
        Assert.All(plan.Instances, i => Assert.Equal(i.Spec.Role == "dbserver", GetArguments(i, "log.thread").Any()));
        Assert.All(plan.Instances, i => Assert.Equal(i.Spec.Role == "coordinator", GetArguments(i, "log.role").Any()));
    }

    [Theory]
    [InlineData("server.jwt-secret")]
    [InlineData("--server.jwt-secret")]
    public void A_secret_is_refused_as_an_option_and_the_message_names_the_property(string name)
    {
        var refusal = Assert.Throws<ArgumentException>(() => StartupOptions.None.With(name, "haxxmann"));

        Assert.Contains("JwtSecretFile", refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("haxxmann", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("--")]
    [InlineData("log.level=info")]
    [InlineData("log level")]
    public void A_malformed_name_is_refused(string name) => Assert.Throws<ArgumentException>(() => StartupOptions.None.With(name, "x"));

    [Fact]
    public void An_option_without_a_value_is_rejected() =>
        Assert.Contains("'log.level' needs a value", Assert.Throws<ArgumentException>(() => StartupOptions.None.With("log.level")).Message, StringComparison.Ordinal);

    [Fact]
    public void A_default_does_not_replace_an_explicit_value()
    {
        var options = StartupOptions.None.With("--log.level", "info").WithDefault("log.level", "debug").WithDefault("log.role", "true");

        Assert.Equal(["--log.level=info", "--log.role=true"], options.ToArguments());
        Assert.Equal(["info"], options["log.level"]);
        Assert.Empty(options["log.color"]);
    }

    private static IEnumerable<string> GetArguments(InstancePlan instance, string name) =>
        instance.Arguments.Where(a => a.StartsWith($"--{name}=", StringComparison.Ordinal));
}
