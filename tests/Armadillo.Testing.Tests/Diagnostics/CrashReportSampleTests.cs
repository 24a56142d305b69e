using System.Diagnostics;

namespace Armadillo.Testing.Tests.Diagnostics;

/// <summary>Runs samples/CrashReport with arbitrary programs.</summary>
[Slow]
public sealed class CrashReportSampleTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("armadillo-sample-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task A_failed_script_is_reported_with_its_line()
    {
        await File.WriteAllTextAsync(Path.Combine(_directory, "job.sh"), "echo begins\nset -eu\necho $MISSING\n");

        var (code, output) = await RunAsync("sh", "job.sh");

        Assert.Equal(1, code);
        Assert.StartsWith("sh (pid ", output, StringComparison.Ordinal);
        Assert.Contains("in job.sh:3", output, StringComparison.Ordinal);
        Assert.Contains("    | begins", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_successful_program_gets_no_report() => Assert.Equal((0, "true ended with code 0.\n"), await RunAsync("true"));

    private async Task<(int Code, string Output)> RunAsync(params string[] command)
    {
        var start = new ProcessStartInfo(Path.Combine(AppContext.BaseDirectory, "CrashReport"), command) { RedirectStandardOutput = true, WorkingDirectory = _directory };

        // The sample keeps the directories of crashes there.
        start.Environment["ARMADILLO_ROOT_DIRECTORY"] = start.Environment["TMPDIR"] = _directory;
        using var sample = Process.Start(start)!;
        var output = await sample.StandardOutput.ReadToEndAsync();
        await sample.WaitForExitAsync();
        return (sample.ExitCode, output);
    }
}
