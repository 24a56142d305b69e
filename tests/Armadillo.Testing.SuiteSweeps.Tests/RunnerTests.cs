using System.Text.RegularExpressions;
using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.SuiteSweeps.Tests;

/// <summary>Runs one test of a suite with each runner, and looks at what fails.</summary>
public sealed partial class RunnerTests : IDisposable
{
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("armadillo-suite-");
    private string _shard = "";

    [Theory]
    [InlineData(SweptRun.Sample, "FullyQualifiedName~A_new_member_can_be_found")]
    [InlineData(SweptRun.XunitV3, "FullyQualifiedName~Sends_no_request")]
    public async Task With_VSTest_sweeping_nothing_fails_the_run_and_no_test(string project, string filter)
    {
        var (exitCode, output) = await RunAsync(TestPlatform.VSTest, project, "POST /none", "--filter", filter);

        Assert.True(exitCode == 1, output);
        Assert.Contains("[FATAL ERROR] The sweep of the suite has swept nothing", output, StringComparison.Ordinal);
        Assert.Matches("Failed: +0,", output);
    }

    [Theory]
    [InlineData(SweptRun.NUnit, "--filter", "Name=Ships")]
    [InlineData(SweptRun.XunitV3, "--filter-method", "*.Sends_no_request")]
    public async Task With_the_testing_platform_sweeping_nothing_fails_the_run_and_no_test(string project, string option, string filter)
    {
        var (exitCode, output) = await RunAsync(TestPlatform.Program, project, "POST /none", option, filter);

        Assert.True(exitCode == 2, output);
        Assert.Matches("(?s)has swept nothing.*succeeded: 1", output);
        Assert.DoesNotMatch("failed .*(Ships|Sends_no_request)", output);
    }

    [Fact]
    public async Task With_the_testing_platform_a_finding_of_a_shard_fails_only_its_test_and_has_a_filter_for_it()
    {
        _shard = "2/2";

        var (exitCode, output) = await RunAsync(
            TestPlatform.Program, SweptRun.XunitV3, "POST /pg/login", "--filter-method", "*.Logs_in", "*.Confirms");

        Assert.True(exitCode == 2, output);
        Assert.Matches(@"(?s)dotnet run -- --filter-method '[\w.]+\.OnPostgres\.Logs_in'.*total: 2\s+failed: 1\s", output);
        Assert.Contains("shard 2 of 2", output, StringComparison.Ordinal);
    }

    public void Dispose() => _root.Delete(recursive: true);

    private async Task<(int ExitCode, string Output)> RunAsync(
        TestPlatform platform, string project, string routes, params string[] arguments)
    {
        (string, string)[] variables =
        [
            ("ARMADILLO_SWEEP", "races"), ("ARMADILLO_SWEEP_ROUTES", routes), ("ARMADILLO_TESTS__BUNDLE_DIRECTORY", _root.FullName),
            ("ARMADILLO_SWEEP_SHARD", _shard), ("GITHUB_ACTIONS", "false"),
        ];
        using var command = TestCommand.Start(platform, project, _root.FullName, arguments, variables);
        var (exitCode, output) = await command.WaitAsync(TimeSpan.FromMinutes(5));
        return (exitCode, Color().Replace(output, ""));
    }

    [GeneratedRegex(@"\e\[[0-9;]*m")]
    private static partial Regex Color();
}
