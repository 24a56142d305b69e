using System.Diagnostics;

namespace EchoInterop.Tests;

/// <summary>The sample as a user runs it.</summary>
public sealed class EchoTests
{
    [Fact]
    [Needs("redis-server", "node", "npm")]
    public Task All_echoes_are_equal_between_processes() => RunAsync();

    [Fact]
    [Needs("container-engine")]
    public Task All_echoes_are_equal_between_containers() => RunAsync("--containers");

    private static async Task RunAsync(params string[] arguments)
    {
        using var sample = Process.Start(new ProcessStartInfo(Path.Combine(AppContext.BaseDirectory, "EchoInterop"), arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var error = sample.StandardError.ReadToEndAsync();
        var output = await sample.StandardOutput.ReadToEndAsync();
        await sample.WaitForExitAsync();

        Assert.True(sample.ExitCode == 0, output + await error);
        Assert.Equal(10, output.Split('\n').Count(line => line.StartsWith("equal ", StringComparison.Ordinal)));
        Assert.Contains("all echoes are equal", output, StringComparison.Ordinal);
        foreach (var metric in new[] { "instance.start.duration", "instance.stop.duration", "health.checks", "instance.memory", "instance.processors" })
        {
            Assert.Contains($"Metric Name: armadillo.{metric}", output, StringComparison.Ordinal);
        }
    }
}
