using System.Globalization;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Tests.Specs;

public sealed class EnvironmentTests : IAsyncLifetime
{
    private const string MemoryVariable = "ARANGODB_OVERRIDE_DETECTED_TOTAL_MEMORY";
    private readonly Lab _lab = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _lab.DisposeAsync().AsTask();

    [Fact]
    public async Task Agents_get_8_percent_of_the_memory_dbservers_69_and_coordinators_23()
    {
        using var plan = await _lab.PlanAsync(Lab.Cluster with { Memory = 1_000_000, Agents = 3, DbServers = 3, Coordinators = 2 });

        Assert.All(plan.Instances, i => Assert.Equal(i.Spec.Role switch { "agent" => 26_667, "dbserver" => 230_000, _ => 115_000 }, GetMemory(i)));
    }

    [Fact]
    public async Task Servers_of_the_same_role_share_the_memory_equally()
    {
        using var agency = await _lab.PlanAsync(Lab.Agency with { Memory = 3_000_000 });
        using var single = await _lab.PlanAsync(Lab.SingleServer with { Memory = 3_000_000 });

        Assert.All(agency.Instances, i => Assert.Equal(1_000_000, GetMemory(i)));
        Assert.All(single.Instances, i => Assert.Equal(3_000_000, GetMemory(i)));
    }

    [Fact]
    public async Task Without_a_memory_setting_the_variable_is_not_set()
    {
        using var plan = await _lab.PlanAsync(Lab.Cluster);

        Assert.DoesNotContain(plan.Instances, i => i.Environment.ContainsKey(MemoryVariable));
    }

    [Fact]
    [Trait(Needs.Trait, Needs.Process)]
    public async Task Every_server_gets_its_directories_and_the_specs_variables_win()
    {
        using var plan = await _lab.PlanAsync(Lab.Cluster with
        {
            Memory = 1000,
            Environment = new Dictionary<string, string> { ["ARMADILLO_TEST_VARIABLE"] = "seen", [MemoryVariable] = "77" },
        });

        Assert.All(plan.Instances, i =>
        {
            Assert.Equal(i.Allocation.Directories.Root, i.Environment["ARANGODB_SERVER_DIR"]);
            Assert.Equal(i.Allocation.Directories.Temporary, i.Environment["TMPDIR"]);
            Assert.Equal("seen", i.Environment["ARMADILLO_TEST_VARIABLE"]);
            Assert.Equal(77, GetMemory(i));
        });
        Assert.Equal(plan.Instances.Count, plan.Instances.Select(i => i.Environment["TMPDIR"]).Distinct().Count());
    }

    [Fact]
    [Trait(Needs.Trait, Needs.Process)]
    public async Task An_installed_server_sorts_like_the_image_unless_the_spec_sets_a_language()
    {
        using var plain = await _lab.PlanAsync(Lab.SingleServer);
        var language = new Dictionary<string, string> { ["LANG"] = "sv" };
        using var swedish = await _lab.PlanAsync(Lab.SingleServer with { Environment = language });

        Assert.Equal("C", plain.Instances[0].Environment["LANG"]);
        Assert.Contains("LC_ALL", plain.Instances[0].Spec.WithheldVariables);
        Assert.Equal("sv", swedish.Instances[0].Environment["LANG"]);
    }

    private static long GetMemory(InstancePlan instance) => long.Parse(instance.Environment[MemoryVariable], CultureInfo.InvariantCulture);
}
