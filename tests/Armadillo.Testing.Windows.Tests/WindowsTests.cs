using System.IO.Compression;
using Armadillo.Testing.Commands;

namespace Armadillo.Testing.Windows.Tests;

/// <summary>Runs the tour and the classes of Armadillo.Testing.Windows.Scenarios under Wine, one at a time.</summary>
public sealed class WindowsTests(Wine wine) : IClassFixture<Wine>
{
    private const string Scenarios = "Armadillo.Testing.Windows.Scenarios";

    [Fact]
    [Needs("wine")]
    public async Task The_tour_passes()
    {
        var output = Path.GetRelativePath(Path.Combine(AppContext.BaseDirectory, "../../.."), AppContext.BaseDirectory);

        var tour = await wine.RunDotnetAsync(Path.Combine(Checkout.Root, "samples/ClusterTour", output, "ClusterTour.dll"), ["--plain"]);

        Assert.True(tour.ExitCode == 0, tour.Output);
    }

    /// <summary>In one process, because .NET takes longer to start under Wine than most classes take to run.</summary>
    [Fact]
    [Needs("wine")]
    public Task Servers_are_launched_stopped_disturbed_and_diagnosed_and_none_outlives_the_test_host() =>
        AssertPassesAsync(["LaunchScenarios", "StopScenarios", "CrashScenarios", "FaultScenarios", "HostDeathScenarios"]);

    [Fact]
    [Needs("wine", "container-engine")]
    public async Task A_kit_runs_from_an_image()
    {
        using var engine = new EngineRelay();

        await AssertPassesAsync(["ImageScenarios"], ("DOCKER_HOST", engine.Address), ("ARMADILLO_CONTAINERS__PULL", "Never"));
    }

    [Fact]
    [Needs("wine")]
    public async Task A_failure_bundle_has_the_logs_without_secrets()
    {
        var run = await wine.RunDotnetAsync(Checkout.GetTestAssembly(Scenarios), [.. Select("FailureScenarios"), "-explicit", "only"]);

        Assert.True(run.Output.Contains("It fails on purpose.", StringComparison.Ordinal), run.Output);
        using var bundle = ZipFile.OpenRead(Assert.Single(Directory.GetFiles(wine.FailureDirectory, "*.Failure*.failure.zip")));
        var text = string.Concat(bundle.Entries.Select(entry => new StreamReader(entry.Open()).ReadToEnd()));
        Assert.Contains("the key is ***", text, StringComparison.Ordinal);
        Assert.DoesNotContain("made-up-secret", text, StringComparison.Ordinal);

        // An ordinary file beside the secret has this text.
        Assert.Contains("Microsoft.Hosting.Lifetime[0]", text, StringComparison.Ordinal);
    }

    private static string[] Select(params string[] classes) =>
        ["-noColor", "-parallel", "none", .. classes.SelectMany(name => new[] { "-class", $"{Scenarios}.{name}" })];

    private async Task AssertPassesAsync(string[] classes, params (string Name, string? Value)[] variables)
    {
        var run = await wine.RunDotnetAsync(Checkout.GetTestAssembly(Scenarios), [.. Select(classes), "-reporter", "verbose"], variables);

        Assert.True(run.ExitCode == 0, run.Output);
        Assert.Matches("Total: [1-9][0-9]*, Errors: 0, Failed: 0, Skipped: 0", run.Output);
        Assert.All(classes, name => Assert.Contains($"{Scenarios}.{name}.", run.Output, StringComparison.Ordinal));
    }
}
