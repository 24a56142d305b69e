using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Armadillo.Benchmarks;

/// <summary>
/// Time of <c>dotnet test</c> for samples/SuiteSweep with both sweeps, against its run without them, and the work that the sweeps have
/// taken. Needs <c>dotnet build</c> before, and the root of the repository as working directory.
/// </summary>
internal static partial class SampleSweep
{
    private const int Rounds = 3;
    private const string Assembly = "samples/SuiteSweep/Club.Tests/bin/Debug/net11.0/Club.Tests.dll";

    public static async Task RunAsync()
    {
        var (swept, plain) = (new Series("with races and lost responses"), new Series("without a sweep"));
        var directory = Directory.CreateTempSubdirectory("sample-sweep-");
        try
        {
            for (var round = 0; round < Rounds; round++)
            {
                plain.Add(await TestAsync(sweep: "", directory, "Passed!"));
                swept.Add(await TestAsync("races,lost-responses", directory, "Failed!"));
                var page = await File.ReadAllTextAsync(Path.Combine(directory.FullName, "sweep-report.html"));
                Console.WriteLine(string.Join(' ', Figures().Matches(page).Select(match => match.Value)));
            }
        }
        finally
        {
            directory.Delete(recursive: true);
        }

        Series.Print(swept, plain);
    }

    private static async Task<TimeSpan> TestAsync(string sweep, DirectoryInfo directory, string expectedOutput)
    {
        var begin = Stopwatch.GetTimestamp();
        using var process = Process.Start(new ProcessStartInfo("dotnet", ["test", Assembly])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment =
            {
                ["DOTNET_CLI_UI_LANGUAGE"] = "en",
                ["ARMADILLO_SWEEP"] = sweep,
                ["ARMADILLO_TESTS__BUNDLE_DIRECTORY"] = directory.FullName,
            },
        })!;
        var output = string.Concat(await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync()));
        await process.WaitForExitAsync();
        return output.Contains(expectedOutput, StringComparison.Ordinal)
            ? Stopwatch.GetElapsedTime(begin)
            : throw new InvalidOperationException($"The sample did not run as expected. Call 'dotnet build' first. {output}");
    }

    /// <summary>The sentences of the page with the findings and the time, and with the runs, resets and waits.</summary>
    [GeneratedRegex(@"(The sweep of the suite has|Its sweeps took) [^<.]*\.")]
    private static partial Regex Figures();
}
