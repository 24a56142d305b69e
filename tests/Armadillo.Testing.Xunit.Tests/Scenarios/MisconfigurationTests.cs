namespace Armadillo.Testing.Xunit.Tests.Scenarios;

public sealed class MisconfigurationTests(MisconfiguredRun run) : IClassFixture<MisconfiguredRun>
{
    private const string Changelog = "CHANGELOG.md lists the settings that were removed.";

    [Fact]
    public void Each_test_fails_with_all_configuration_errors()
    {
        Assert.Equal(["Passing.First", "Passing.Second"], run.Results.Keys.Order());
        foreach (var result in run.Results.Values)
        {
            Assert.Equal("Failed", result.Outcome);
            Assert.Contains(
                $"""
                The configuration has 2 problems:
                  - The variable ARMADILLO_TIMEOUT_MULTIPLER is not a setting. Did you mean ARMADILLO_TIMEOUT_MULTIPLIER? {Changelog}
                  - The variable ARMADILLO_ARANGODB__CLUSTER__DB_SERVERS is 'many'; it must be a whole number.
                """.ReplaceLineEndings("\n"),
                result.Message.ReplaceLineEndings("\n"),
                StringComparison.Ordinal);
        }
    }

    [Fact]
    public void No_server_was_started() => Assert.DoesNotContain("was ready after", run.Output, StringComparison.Ordinal);
}
