using System.Globalization;
using Armadillo.Testing.Commands;

namespace TestRunner.Tests;

/// <summary>
/// Runs the planted tests, five in all, as <c>test.sh</c> runs a test project. Each run takes seconds, so these tests cover only what
/// depends on the test platform or the command line. <see cref="RerunTests"/> has the rules.
/// </summary>
public sealed class PlantedRunTests : IDisposable
{
    private const string Planted = "TestRunner.Planted.PlantedTests";

    private readonly string _directory = Directory.CreateTempSubdirectory("planted-").FullName;
    private bool _isCi;

    private string FlakyFile => Path.Combine(_directory, "flaky.txt");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task A_test_that_passes_three_times_alone_is_flaky_and_the_run_passes()
    {
        Plant("fact", "fail");

        AssertEnd(await RunAsync(), exitCode: 0, $"FLAKY {Planted}.Fact: planted failure of fact", "5 passed, 0 failed, 0 skipped");
        Assert.Equal(["fail", "pass", "pass", "pass"], GetRuns("fact"));
        Assert.Equal(["pass"], GetRuns("neighbor"));
        var kept = await File.ReadAllTextAsync(FlakyFile);
        Assert.Contains("second line of the message", kept, StringComparison.Ordinal);
        Assert.Contains("at TestRunner.Planted.Plan.FollowAsync", kept, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_rerun_that_selects_no_test_fails_the_run()
    {
        Plant("fact", "fail", "vanish");

        var result = await RunAsync();

        AssertEnd(result, exitCode: 1, $"FAILED {Planted}.Fact: planted failure of fact", "4 passed, 1 failed, 0 skipped");
        Assert.Contains($"Rerun 1 of 3 of {Planted}.Fact: selected no test", result.Lines);
    }

    [Fact]
    public async Task The_rows_of_a_theory_are_rerun_together()
    {
        Plant("row (1)", "fail", "fail");
        Plant("row 2", "fail");

        var result = await RunAsync();

        AssertEnd(result, exitCode: 1, "3 passed, 2 failed, 0 skipped");
        Assert.Contains($"Rerun 1 of 3 of {Planted}.Theory: failed again", result.Lines);
        Assert.Equal(["pass", "pass"], GetRuns("row 3"));
    }

    [Theory]
    [InlineData("crash", "Test host process crashed")]
    [InlineData("fail", "Cleanup Failure")]
    public async Task A_problem_outside_the_tests_is_reported_although_a_failed_test_explains_the_exit_code(string cleanup, string reason)
    {
        Plant("fact", "fail");
        Plant("cleanup", cleanup);

        var result = await RunAsync("--strict");

        Assert.True(result.ExitCode == 1, result.Output);
        var aborted = Assert.Single(result.Lines, line => line.StartsWith("ABORTED TestRunner.Planted: ", StringComparison.Ordinal));
        Assert.Contains(reason, aborted, StringComparison.Ordinal);
        Assert.DoesNotContain(result.Lines, line => line.StartsWith("Rerun ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_test_host_that_times_out_fails_the_run()
    {
        Plant("fact", "hang");

        var result = await RunAsync("--timeout", "5");

        Assert.True(result.ExitCode == 1, result.Output);
        Assert.Matches("^ABORTED TestRunner.Planted: the test host .*(timed out after|its timeout of) 5 s$", result.Lines[^2]);
    }

    [Fact]
    public async Task A_filter_leaves_tests_out_and_the_others_get_their_times()
    {
        var result = await RunAsync("--filter", $"FullyQualifiedName={Planted}.Theory", "--times-directory", _directory);

        AssertEnd(result, exitCode: 0, "3 passed, 0 failed, 0 skipped");
        Assert.StartsWith("The slowest tests", result.Lines[^3], StringComparison.Ordinal);
        Assert.Matches($@"^ +\d+\.\d\d s  {Planted}.Theory$", result.Lines[^2]);
        var rows = (await File.ReadAllLinesAsync(Path.Combine(_directory, "test-times.tsv"))).Skip(1)
            .Select(line => line.Split('\t')).ToList();
        Assert.Equal(3, rows.Count);
        Assert.All(rows, row => Assert.StartsWith($"{Planted}.Theory(row: ", row[2], StringComparison.Ordinal));
        var seconds = rows.ConvertAll(row => double.Parse(row[0], CultureInfo.InvariantCulture));
        Assert.Equal(seconds.OrderDescending(), seconds);
        var project = (await File.ReadAllLinesAsync(Path.Combine(_directory, "project-times.tsv")))[1];
        Assert.Matches(@"^(?!0\.00)[\d.]+\t[\d.]+\tTestRunner.Planted$", project);
    }

    [Fact]
    public async Task A_skipped_test_fails_the_run_in_CI()
    {
        _isCi = true;
        Plant("fact", "skip");

        AssertEnd(await RunAsync(), exitCode: 1, $"SKIPPED {Planted}.Fact: planted skip", "4 passed, 0 failed, 1 skipped");
    }

    private static void AssertEnd(CommandResult result, int exitCode, params string[] lastLines)
    {
        Assert.True(result.ExitCode == exitCode, $"The exit code is {result.ExitCode}:\n{result.Output}");
        Assert.Equal(lastLines, result.Lines[^lastLines.Length..]);
    }

    private void Plant(string test, params string[] runs) => File.WriteAllLines(Path.Combine(_directory, $"{test}.plan"), runs);

    private string[] GetRuns(string test) => File.ReadAllLines(Path.Combine(_directory, $"{test}.runs"));

    private Task<CommandResult> RunAsync(params string[] options)
    {
        var shell = new Shell(_directory)
        {
            Variables = new Dictionary<string, string?> { ["PLANTED_DIRECTORY"] = _directory, ["CI"] = _isCi ? "true" : null },
        };
        var (runner, planted) = (Checkout.GetTestAssembly("TestRunner"), Checkout.GetTestAssembly("TestRunner.Planted"));
        return shell.RunAsync("dotnet", [runner, planted, "--flaky-file", FlakyFile, .. options]);
    }
}
