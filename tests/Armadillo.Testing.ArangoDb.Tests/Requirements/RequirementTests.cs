using Armadillo.Testing.ArangoDb.Requirements;
using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.ArangoDb.Tests.Requirements;

public sealed class RequirementTests
{
    [Theory]
    [InlineData("3.12.9", "3.12.9.0")]
    [InlineData("3.12.9.4", "3.12.9.4")]
    [InlineData("3.12.9-4", "3.12.9.4")]
    [InlineData("3.12.5-devel", "3.12.5.0")]
    [InlineData("3.12.0-rc.1", "3.12.0.0")]
    [InlineData("4.0", "4.0.0.0")]
    public void Versions_have_up_to_four_numbers(string text, string expected) => Assert.Equal(Version.Parse(expected), ServerBuild.ParseVersion(text));

    /// <summary>Such an attribute on the assembly would otherwise fail or skip the tests of all other servers.</summary>
    [Fact]
    public async Task For_a_test_with_other_servers_a_requirement_is_an_error_unless_it_is_on_the_assembly()
    {
        await using var services = new ServiceCollection().AddArmadillo().BuildServiceProvider();
        await using var topology = await services.GetRequiredService<ITopologyStarter>().StartAsync(new ServerSpec("sleep", "1000") { Name = "other", Readiness = Condition.Launched });
        RequirementAttribute[] requirements =
        [
            new RequiresVersionAttribute("99.1"), new RequiresFailurePointsAttribute(), new RequiresReplicatedLogsAttribute(),
            new RequiresSanitizerAttribute("tsan"), new RequiresServersAttribute { DbServers = 3 },
        ];

        foreach (var requirement in requirements)
        {
            var context = new RequirementContext([topology], [services]);
            Assert.Null(await requirement.FindSkipReasonAsync(context with { IsForAssembly = true }, CancellationToken.None));
            var error = await Assert.ThrowsAsync<InvalidOperationException>(
                () => requirement.FindSkipReasonAsync(context, CancellationToken.None));
            Assert.Matches(@"^\[Requires\w+\] checks ArangoDB servers, and this test has none", error.Message);
        }
    }
}
