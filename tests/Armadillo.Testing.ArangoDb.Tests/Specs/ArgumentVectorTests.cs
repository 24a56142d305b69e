using System.Globalization;
using System.Net.NetworkInformation;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Programs;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Tests.Specs;

/// <summary>The command line of each role, with placeholders for directories and ports.</summary>
[Trait(Needs.Trait, Needs.Emulator)]
public sealed class ArgumentVectorTests : IAsyncLifetime
{
    private readonly Lab _lab = new();
    private readonly ClusterSpec _real;

    public ArgumentVectorTests() => _real = Lab.Cluster with { Arangod = InstalledArangod.Create(Path.Combine(_lab.Root, "installed"), "3.12.5") };

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _lab.DisposeAsync().AsTask();

    [Fact]
    public async Task A_single_server_gets_its_endpoint_and_directories()
    {
        using var plan = await _lab.PlanAsync(Lab.SingleServer);

        AssertArguments(plan, "single-1", """
            --configuration=none
            --database.directory=<dir>/single-1/data
            --emulator.failure-tests=true
            --javascript.app-path=<dir>/single-1/apps
            --javascript.copy-installation=false
            --javascript.startup-directory=<js>
            --log.color=false
            --log.output=-
            --server.authentication=true
            --server.endpoint=tcp://<single-1>
            --server.jwt-secret-keyfile=<dir>/jwt-secret
            --server.options-api=admin
            --temp.intermediate-results-path=<dir>/single-1/temp-rocksdb-dir
            --temp.path=<dir>/single-1/tmp
            """);
    }

    [Fact]
    [Slow]
    public async Task Every_agent_gets_the_endpoints_of_all_agents()
    {
        using var plan = await _lab.PlanAsync(_real with { FastElections = true });

        AssertArguments(plan, "agent-2", """
            --agency.activate=true
            --agency.election-timeout-max=1
            --agency.election-timeout-min=0.25
            --agency.endpoint=tcp://<agent-1>
            --agency.endpoint=tcp://<agent-2>
            --agency.endpoint=tcp://<agent-3>
            --agency.my-address=tcp://<agent-2>
            --agency.size=3
            --agency.supervision-frequency=0.5
            --agency.supervision-grace-period=5
            --agency.supervision-ok-threshold=3
            --agency.supervision=true
            --agency.wait-for-sync=false
            --configuration=none
            --database.directory=<dir>/agent-2/data
            --log.color=false
            --log.level=agency=info
            --log.output=-
            --server.authentication=true
            --server.endpoint=tcp://<agent-2>
            --server.jwt-secret-keyfile=<dir>/jwt-secret
            --server.options-api=admin
            --temp.intermediate-results-path=<dir>/agent-2/temp-rocksdb-dir
            --temp.path=<dir>/agent-2/tmp
            """);
    }

    [Fact]
    [Slow]
    public async Task A_dbserver_gets_its_role_its_address_and_all_agents()
    {
        using var plan = await _lab.PlanAsync(_real);

        AssertArguments(plan, "dbserver-2", """
            --cluster.agency-endpoint=tcp://<agent-1>
            --cluster.agency-endpoint=tcp://<agent-2>
            --cluster.agency-endpoint=tcp://<agent-3>
            --cluster.my-address=tcp://<dbserver-2>
            --cluster.my-role=PRIMARY
            --configuration=none
            --database.directory=<dir>/dbserver-2/data
            --log.color=false
            --log.output=-
            --server.authentication=true
            --server.endpoint=tcp://<dbserver-2>
            --server.jwt-secret-keyfile=<dir>/jwt-secret
            --server.options-api=admin
            --temp.intermediate-results-path=<dir>/dbserver-2/temp-rocksdb-dir
            --temp.path=<dir>/dbserver-2/tmp
            """);
    }

    [Fact]
    [Slow]
    public async Task A_coordinator_gets_its_role_and_updates_Foxx_at_startup()
    {
        using var plan = await _lab.PlanAsync(_real);

        AssertArguments(plan, "coordinator-1", """
            --cluster.agency-endpoint=tcp://<agent-1>
            --cluster.agency-endpoint=tcp://<agent-2>
            --cluster.agency-endpoint=tcp://<agent-3>
            --cluster.my-address=tcp://<coordinator-1>
            --cluster.my-role=COORDINATOR
            --configuration=none
            --database.directory=<dir>/coordinator-1/data
            --foxx.force-update-on-startup=true
            --javascript.app-path=<dir>/coordinator-1/apps
            --javascript.copy-installation=false
            --javascript.startup-directory=<js>
            --log.color=false
            --log.output=-
            --server.authentication=true
            --server.endpoint=tcp://<coordinator-1>
            --server.jwt-secret-keyfile=<dir>/jwt-secret
            --server.options-api=admin
            --temp.intermediate-results-path=<dir>/coordinator-1/temp-rocksdb-dir
            --temp.path=<dir>/coordinator-1/tmp
            """);
    }

    [Fact]
    [Slow]
    public async Task Real_agents_get_short_election_timeouts_only_on_request()
    {
        var real = _real with { FastFailover = false };
        var chosen = new AgencyTiming { ElectionTimeoutMax = TimeSpan.FromSeconds(2) };

        Assert.Equal("1 5", await GetTimeoutsAsync(real));
        Assert.Equal("1 5", await GetTimeoutsAsync(real with { FastFailover = true }));
        Assert.Equal("1 5", await GetTimeoutsAsync(new AgencySpec { Arangod = real.Arangod }));
        Assert.Equal("0.25 2", await GetTimeoutsAsync(real with { Timing = chosen }));
        Assert.Equal("0.25 1", await GetTimeoutsAsync(real with { Arangod = Arangod.Emulator() }));

        async Task<string> GetTimeoutsAsync(ArangoSpec spec)
        {
            using var plan = await _lab.PlanAsync(spec);
            var options = plan.Instances[0].Arguments.Where(argument => argument.Contains("election-timeout", StringComparison.Ordinal));
            return string.Join(' ', options.OrderDescending(StringComparer.Ordinal).Select(option => option.Split('=')[1]));
        }
    }

    [Fact]
    [Slow]
    public async Task Only_emulated_servers_send_frequent_heartbeats()
    {
        using var emulated = await _lab.PlanAsync(Lab.Cluster);
        using var real = await _lab.PlanAsync(_real);

        Assert.Equal(3, emulated.Instances.Count(i => i.Arguments.Contains("--emulator.heartbeat-interval=100")));
        Assert.Equal(3, emulated.Instances.Count(i => i.Arguments.Contains("--agency.supervision-grace-period=0.6")));
        Assert.DoesNotContain(real.Instances.SelectMany(i => i.Arguments), a => a.StartsWith("--emulator.", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("3.11.14", "3.11")]
    [InlineData("3.12.5", "3.12")]
    [InlineData("4.0.0", "4.0")]
    [Slow]
    public async Task Every_role_of_every_version_gets_only_options_that_it_knows(string version, string series)
    {
        // The emulator's table has the roles in its third column, one letter each; P (primary) is the DB server.
        var roles = File.ReadLines(Path.Combine(AppContext.BaseDirectory, "options", $"options-{series}.tsv"))
            .Select(line => line.Split('\t')).ToDictionary(columns => columns[0], columns => columns[2]);

        await AssertOptionsAreSupportedAsync(
            version, (name, role) => roles.GetValueOrDefault(name, "").Contains(role == "dbserver" ? 'P' : char.ToUpperInvariant(role[0])));
    }

    [ConformanceTheory]
    [InlineData("3.11.14", "3.11")]
    [InlineData("3.12.5", "3.12")]
    [InlineData("4.0.0", "4.x")]
    public async Task Every_role_of_every_version_gets_only_options_that_a_real_server_lists(string version, string series)
    {
        var known = ConformanceData.ReadJson($"arangod-options-{series}.json").AsObject();

        await AssertOptionsAreSupportedAsync(version, (name, role) => IsSupported(known, name, role));
    }

    [Fact]
    [Slow]
    public async Task The_system_needs_no_more_copies_than_there_are_database_servers()
    {
        using var plan = await _lab.PlanAsync(_real with { DbServers = 1 });

        Assert.Contains("--cluster.system-replication-factor=1", plan.Instances[^1].Arguments);
    }

    [Fact]
    public async Task Encryption_at_rest_makes_a_key_for_each_topology()
    {
        using var plan = await _lab.PlanAsync(Lab.SingleServer with { Arangod = _real.Arangod, EncryptionAtRest = true });

        var key = plan.Instances[0].Arguments.Single(argument => argument.StartsWith("--rocksdb.encryption-keyfile=", StringComparison.Ordinal)).Split('=')[1];
        Assert.Equal(32, new FileInfo(key).Length);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(key));
    }

    [Fact]
    public async Task Servers_that_listen_on_all_interfaces_reach_each_other_on_this_machine()
    {
        using var plan = await _lab.PlanAsync(_real with { ListenAddress = "0.0.0.0" });

        var coordinator = plan.Instances[^1];
        Assert.Contains($"--server.endpoint=tcp://0.0.0.0:{coordinator.Allocation.Port}", coordinator.Arguments);
        Assert.Contains($"--cluster.my-address=tcp://127.0.0.1:{coordinator.Allocation.Port}", coordinator.Arguments);
        Assert.Equal("127.0.0.1", coordinator.Endpoint!.Host);

        // Nothing connects there. A machine without a network has no other address than that of loopback.
        var advertised = coordinator.Access.GetValueOrDefault("advertisedAddress");
        var hasNetwork = NetworkInterface.GetAllNetworkInterfaces().Where(adapter => adapter.OperationalStatus == OperationalStatus.Up)
            .SelectMany(adapter => adapter.GetIPProperties().UnicastAddresses)
            .Any(unicast => unicast.Address.GetAddressBytes() is [not (127 or 169), _, _, _]);
        Assert.True(advertised is not null || !hasNetwork);
        Assert.Equal(advertised is not null, coordinator.Arguments.Contains($"--cluster.my-advertised-endpoint=tcp://{advertised}"));
        Assert.DoesNotMatch(@"^(0|127)\.", advertised ?? "");
    }

    [Fact]
    public async Task A_misspelled_option_fails_before_the_start_with_the_version_and_the_nearest_name()
    {
        var failure = await Assert.ThrowsAsync<SpecException>(() => _lab.PlanAsync(_real with { Options = StartupOptions.None.With("log.levle", "debug") }));

        Assert.Equal($"{_real.Arangod}, version 3.12.5, does not know the startup option 'log.levle'. The nearest that it knows is 'log.level'.", Assert.Single(failure.Problems));
    }

    [Fact]
    public async Task An_obsolete_option_of_the_user_is_passed()
    {
        var options = StartupOptions.None.With("javascript.v8-contexts", "4");
        using var plan = await _lab.PlanAsync(Lab.SingleServer with { Arangod = InstalledArangod.Create(Path.Combine(_lab.Root, "new"), "4.0.0"), Options = options });

        Assert.Contains("--javascript.v8-contexts=4", plan.Instances[0].Arguments);
    }

    [Fact]
    public async Task A_feature_that_a_build_lacks_skips_the_test()
    {
        var reason = (await Assert.ThrowsAsync<TestSkippedException>(() => _lab.PlanAsync(_real with { ReplicationVersion = "2" }))).Message;

        Assert.Equal($"{_real.Arangod}, version 3.12.5, has no replicated logs, which ReplicationVersion = \"2\" asks for", reason);
    }

    [Fact]
    public async Task With_a_TLS_key_file_every_endpoint_uses_TLS()
    {
        using var plan = await _lab.PlanAsync(Lab.Cluster with { TlsKeyFile = _lab.Write("server.pem", "") });

        foreach (var instance in plan.Instances)
        {
            Assert.Equal("https", instance.Endpoint!.Scheme);
            Assert.Contains($"--ssl.keyfile={Path.Combine(_lab.Root, "server.pem")}", instance.Arguments);
            Assert.DoesNotContain(instance.Arguments, a => a.Contains("tcp://", StringComparison.Ordinal));
            Assert.Contains(instance.Arguments, a => a == $"--server.endpoint=ssl://{instance.Endpoint.Authority}");
        }
    }

    [Fact]
    public async Task Without_authentication_no_server_is_given_a_secret_and_none_is_written()
    {
        using var plan = await _lab.PlanAsync(Lab.Cluster with { Authentication = false });

        Assert.All(plan.Instances, i => Assert.Contains("--server.authentication=false", i.Arguments));
        Assert.DoesNotContain(plan.Instances.SelectMany(i => i.Arguments), a => a.Contains("jwt", StringComparison.Ordinal));
        Assert.DoesNotContain(Directory.EnumerateFiles(plan.Workspace.Directory), f => f.Contains("jwt", StringComparison.Ordinal));
    }

    private static bool IsSupported(JsonObject known, string name, string role) =>
        known[name] is { } option && option["component"]!.AsArray().Any(c => c!.GetValue<string>() == role);

    /// <summary>Leaves out the assembly, which comes first if dotnet runs the emulator.</summary>
    private static IEnumerable<string> GetOptions(InstancePlan instance) =>
        instance.Arguments.Where(static a => a.StartsWith("--", StringComparison.Ordinal));

    private static string GetName(string argument) => argument[2..argument.IndexOf('=', StringComparison.Ordinal)];

    private async Task AssertOptionsAreSupportedAsync(string version, Func<string, string, bool> isSupported)
    {
        var arangod = InstalledArangod.Create(Path.Combine(_lab.Root, version), version);
        using var single = await _lab.PlanAsync(Lab.SingleServer with { Arangod = arangod, ReplicationVersion = "1", UnixSockets = true });
        using var cluster = await _lab.PlanAsync(Lab.Cluster with
        {
            Arangod = arangod,
            ForceOneShard = true,
            TlsKeyFile = _lab.Write("server.pem", ""),
            EncryptionKeyFile = _lab.Write("key", ""),
        });
        using var small = await _lab.PlanAsync(Lab.Cluster with { Arangod = arangod, DbServers = 1, RotatableJwtSecret = true });

        foreach (var instance in single.Instances.Concat(cluster.Instances).Concat(small.Instances))
        {
            var unknown = GetOptions(instance).Select(GetName)
                .Where(name => name != "configuration" && !isSupported(name, instance.Spec.Role)).Distinct();
            Assert.Equal([], unknown.Select(name => $"{instance.Spec.Name}: {name}"));
        }
    }

    private void AssertArguments(TopologyPlan plan, string name, string expected)
    {
        var instance = plan.Instances.Single(i => i.Spec.Name == name);
        Assert.Equal(
            expected.ReplaceLineEndings("\n").Split('\n').Order(StringComparer.Ordinal),
            GetOptions(instance).Select(a => InsertPlaceholders(plan, a)).Order(StringComparer.Ordinal));
    }

    private string InsertPlaceholders(TopologyPlan plan, string argument)
    {
        foreach (var instance in plan.Instances)
        {
            argument = argument.Replace(string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{instance.Allocation.Port}"), $"<{instance.Spec.Name}>", StringComparison.Ordinal);
        }

        return argument.Replace(plan.Workspace.Directory, "<dir>", StringComparison.Ordinal)
            .Replace(ArangodFiles.Find(Arangod.Emulator()).JavaScriptDirectory!, "<js>", StringComparison.Ordinal)
            .Replace(Path.Combine(_lab.Root, "installed", "usr", "share", "arangodb3", "js"), "<js>", StringComparison.Ordinal);
    }
}
