using Armadillo.Testing.Configuration;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.ArangoDb.Tests.Configuration;

public sealed class SpecConfigurationTests
{
    private const string Changelog = "CHANGELOG.md lists the settings that were removed.";

    [Fact]
    public void A_spec_combines_shared_settings_with_its_own()
    {
        using var services = Build(
            ("ArangoDb:Arangod", "emulator"),
            ("ArangoDb:Authentication", "false"),
            ("ArangoDb:Memory", "4GiB"),
            ("ArangoDb:ReplicationVersion", "2"),
            ("ArangoDb:StartTimeout", "3m"),
            ("ArangoDb:Environment:GREETING", "hello"),
            ("ArangoDb:Options:log.level:0", "info"),
            ("ArangoDb:Options:log.level:1", "agency=debug"),
            ("ArangoDb:Cluster:DbServers", "5"),
            ("ArangoDb:Cluster:ForceOneShard", "true"),
            ("ArangoDb:Cluster:Timing:SupervisionGracePeriod", "20s"),
            ("ArangoDb:Cluster:CoordinatorOptions", "log.role=true;log.thread=false"),
            ("ArangoDb:Agency:Agents", "5"));

        var cluster = services.GetConfiguredSpec<ClusterSpec>();
        var agency = services.GetConfiguredSpec<AgencySpec>();
        var single = services.GetConfiguredSpec<SingleServerSpec>();

        foreach (var spec in new ArangoSpec[] { cluster, agency, single })
        {
            Assert.True(spec.Arangod!.IsEmulator);
            Assert.Equal((false, 4L << 30, "2", TimeSpan.FromMinutes(3)), (spec.Authentication, spec.Memory, spec.ReplicationVersion, spec.StartTimeout));
            Assert.Equal(["--log.level=info", "--log.level=agency=debug"], spec.Options.ToArguments());
            Assert.Equal("hello", spec.Environment["GREETING"]);
        }

        Assert.Equal((3, 5, 1, true), (cluster.Agents, cluster.DbServers, cluster.Coordinators, cluster.ForceOneShard));
        Assert.Equal(new AgencyTiming { SupervisionGracePeriod = TimeSpan.FromSeconds(20) }, cluster.Timing);
        Assert.Equal(["--log.role=true", "--log.thread=false"], cluster.CoordinatorOptions.ToArguments());
        Assert.Equal((5, new AgencyTiming()), (agency.Agents, agency.Timing));
        Assert.Equal(9, cluster.ToTopologySpec().Instances.Count);
    }

    [Fact]
    public void ARMADILLO_ARANGOD_overrides_the_configuration_file()
    {
        var program = Environment.ProcessPath!;
        using var services = Build([("ArangoDb:Arangod", "emulator")], [("ARMADILLO_ARANGOD", program), ("ARMADILLO_ARANGODB__CLUSTER__DBSERVERS", "4")]);

        Assert.Equal((program, 4), (services.GetConfiguredSpec<ClusterSpec>().Arangod!.Program, services.GetConfiguredSpec<ClusterSpec>().DbServers));
    }

    [Fact]
    public void Relative_paths_start_at_the_directory_of_the_file()
    {
        var directory = Directory.CreateTempSubdirectory("configuration-").FullName;
        try
        {
            File.WriteAllText(Path.Combine(directory, "arangod"), "");
            Directory.CreateDirectory(Path.Combine(directory, "data"));
            File.WriteAllText(Path.Combine(directory, "armadillo.json"), """{ "ArangoDb": { "Arangod": "./arangod", "Template": "data" } }""");
            using var services = Build([], [], directory);

            var spec = services.GetConfiguredSpec<SingleServerSpec>();

            Assert.Equal((Path.Combine(directory, "arangod"), Path.Combine(directory, "data")), (spec.Arangod!.Program, spec.Template));
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    [Theory]
    [InlineData("ArangoDb:DbServers", "5", "is not a setting. Did you mean 'ArangoDb:Cluster:DbServers'? " + Changelog)]
    [InlineData("ArangoDb:Cluster:DbServer", "5", "is not a setting. Did you mean 'ArangoDb:Cluster:DbServers'? " + Changelog)]
    [InlineData("ArangoDb:Cluster:DbServers", "many", "is 'many'; it must be a whole number.")]
    [InlineData("ArangoDb:Memory", "4GB", "is '4GB'; it must be a number of bytes such as 4294967296, 512MiB or 4GiB.")]
    [InlineData("ArangoDb:Arangod", "/no/such/arangod", "cannot be used: There is no file '/no/such/arangod'. Use the path of an arangod, the address of a running deployment, docker:IMAGE, or the word emulator.")]
    public void Invalid_settings_are_reported(string key, string value, string end)
    {
        using var services = Build((key, value));

        var problem = Assert.Single(Assert.Throws<ConfigurationException>(() => services.GetConfiguredSpec<ClusterSpec>()).Problems);

        Assert.Equal($"The key '{key}' in the test {end}", problem);
    }

    [Theory]
    [InlineData("ArangoDb:Cluster:Agents", "2", "Agents is 2; it must be an odd number")]
    [InlineData("ArangoDb:Cluster:DbServers", "0", "DbServers is 0; a cluster needs at least 1.")]
    [InlineData("ArangoDb:Cluster:Timing:ElectionTimeoutMin", "100ms", "AgencyTiming.ElectionTimeoutMin is 0.1 s; it must be at least 0.15 s.")]
    [InlineData("ArangoDb:ReplicationVersion", "3", "ReplicationVersion is '3'; it must be 1 or 2.")]
    public void Values_out_of_range_are_reported_by_the_spec(string key, string value, string problem)
    {
        using var services = Build(("ArangoDb:Arangod", "emulator"), (key, value));

        Assert.StartsWith(problem, Assert.Single(Assert.Throws<SpecException>(() => services.GetConfiguredSpec<ClusterSpec>().ToTopologySpec()).Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void A_secret_among_the_startup_options_is_refused_and_not_shown()
    {
        using var services = Build([], [("ARMADILLO_ARANGODB__OPTIONS", "log.level=info;server.jwt-secret=hunter2")]);

        var problem = Assert.Single(Assert.Throws<ConfigurationException>(() => services.GetConfiguredSpec<SingleServerSpec>()).Problems);

        Assert.StartsWith("The setting ArangoDb:Options cannot be used: The option 'server.jwt-secret' would show the secret", problem, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void A_misspelled_ARMADILLO_ARANGOD_is_reported_with_a_suggestion()
    {
        using var services = Build([], [("ARMADILLO_ARANGO", "emulator")]);

        Assert.Equal(
            [$"The variable ARMADILLO_ARANGO is not a setting. Did you mean ARMADILLO_ARANGOD? {Changelog}"],
            Assert.Throws<ConfigurationException>(() => services.GetConfiguredSpec<SingleServerSpec>()).Problems);
    }

    [Fact]
    public void A_value_from_code_wins_over_a_setting_even_if_it_is_the_default()
    {
        using var services = Build(("ArangoDb:ResetData", "false"), ("ArangoDb:Cluster:FastElections", "true"));

        Assert.Equal((false, true), Apply(new ClusterSpec()));
        Assert.Equal((true, false), Apply(new ClusterSpec { ResetData = true, FastElections = false }));

        (bool, bool) Apply(ClusterSpec fromCode)
        {
            var spec = (ClusterSpec)SystemSettings.ApplyToServer(services, fromCode);
            return (spec.ResetData, spec.FastElections);
        }
    }

    private static ServiceProvider Build(params (string Key, string Value)[] keys) => Build(keys, []);

    private static ServiceProvider Build((string Key, string Value)[] keys, (string Name, string Value)[] variables, string testDirectory = "/no/such/directory") => new ServiceCollection()
        .AddSingleton(new ConfigurationEnvironment(
            testDirectory,
            new ConfigurationBuilder().AddInMemoryCollection(variables.Select(v => KeyValuePair.Create(v.Name["ARMADILLO_".Length..].Replace("__", ":"), (string?)v.Value))).Build()))
        .AddArmadillo().AddArangoDb().AddArangoDb() // The second call must have no effect.
        .AddArmadilloConfiguration(
            new ConfigurationBuilder().AddInMemoryCollection(keys.Select(k => new KeyValuePair<string, string?>(k.Key, k.Value))).Build(), "the test")
        .BuildServiceProvider();
}
