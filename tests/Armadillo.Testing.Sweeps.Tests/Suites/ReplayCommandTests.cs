using Armadillo.Testing.Kits;
using Armadillo.Testing.Sweeps.Suites;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

public sealed class ReplayCommandTests
{
    private const string Platform = "Microsoft.Testing.Platform";
    private const string XunitV3 = "xunit.v3.runner.inproc.console";

    private static readonly TestIdentity _test = new("1", "Shop.Orders+Open.Pays(pin: 1234)", "Shop.Orders+Open", "Pays");

    [Theory]
    [InlineData("--parentprocessid", "testhost", "dotnet test --filter 'FullyQualifiedName~Shop.Orders+Open.Pays'")]
    [InlineData("@@", XunitV3, "dotnet test --filter 'FullyQualifiedName~Shop.Orders+Open.Pays'")]
    [InlineData("--server --dotnet-test-pipe", Platform, "dotnet test --filter 'FullyQualifiedName~Shop.Orders+Open.Pays'")]
    [InlineData("--server --dotnet-test-pipe", XunitV3, "dotnet test --filter-method 'Shop.Orders+Open.Pays'")]
    [InlineData("--internal-msbuild-node", XunitV3, "dotnet test -- --filter-method 'Shop.Orders+Open.Pays'")]
    [InlineData("", XunitV3, "dotnet run -- -method 'Shop.Orders+Open.Pays'")]
    [InlineData("", Platform, "dotnet run -- --filter 'FullyQualifiedName~Shop.Orders+Open.Pays'")]
    public void The_command_has_the_options_of_the_runner(string arguments, string reference, string expected) =>
        Assert.Equal(
            $@"ARMADILLO_SWEEP=races ARMADILLO_SWEEP_ROUTES='PUT /a'\''s;PUT /b' {expected}",
            new ReplayCommand(arguments.Split(' '), [reference]).Compose("races", ["PUT /a's", "PUT /b"], _test));

    [Theory]
    [InlineData("Shop.Orders.pays (a, b) & c", "Shop.Orders", "pays (a, b) & c", "Shop.Orders.pays")]
    [InlineData("Pays by card", "Shop.Orders", "Pays", "Shop.Orders.Pays")]
    [InlineData("Shop.Orders.pays by card", "Shop.Orders", "Pays", "Shop.Orders")]
    [InlineData("Shop.Orders(\"eu\").Pays", "Shop.Orders", "Pays", "Shop.Orders")]
    [InlineData("Shop.Orders<Int32>.Pays", "Shop.Orders`1", "Pays", "Shop.Orders")]
    public void A_filter_has_only_what_needs_no_escaping(string displayName, string className, string method, string expected) =>
        Assert.EndsWith(
            $"'FullyQualifiedName~{expected}'",
            new ReplayCommand([], []).Compose("races", ["PUT /a"], new TestIdentity("1", displayName, className, method)),
            StringComparison.Ordinal);

    [Theory]
    [InlineData(false, "ARMADILLO_SWEEP=races ARMADILLO_SWEEP_SHARD=1/1 ARMADILLO_SWEEP_ROUTES='PUT /a' dotnet test")]
    [InlineData(true, "dotnet test -e ARMADILLO_SWEEP=races -e ARMADILLO_SWEEP_SHARD=1/1 -e \"ARMADILLO_SWEEP_ROUTES=PUT /a\"")]
    public void The_command_of_a_shard_overrides_the_shard(bool isForWindows, string expected) =>
        Assert.Equal(expected, new ReplayCommand([], []) { IsForWindows = isForWindows }.Compose("races", ["PUT /a"], null, true));

    [Fact]
    public void On_Windows_the_variables_are_options() =>
        Assert.Equal(
            """
            dotnet test -e ARMADILLO_SWEEP=races -e "ARMADILLO_SWEEP_ROUTES=PUT /a" --filter "FullyQualifiedName~Shop.Orders+Open.Pays"
            """,
            new ReplayCommand([], []) { IsForWindows = true }.Compose("races", ["PUT /a"], _test));
}
