using System.Diagnostics;

namespace Armadillo.Benchmarks;

/// <summary>
/// Time of <c>dotnet test</c> for one test of a sample, with the start and the stop of its servers, against a run that selects no test.
/// It shows what only happens under a test platform. Needs <c>dotnet build</c> before, and the root of the repository as working directory.
/// </summary>
internal static class OneTest
{
    private const int Rounds = 9;

    private static readonly (string Name, string Project, string Test)[] _samples =
    [
        ("cluster, xUnit v2", "FailoverTests", "Every_server_answers"),
        ("cluster, xUnit v3", "FailoverTests.XunitV3", "Every_server_answers"),
        ("cluster, NUnit", "FailoverTests.NUnit", "Every_server_answers"),
        ("PostgreSQL, xUnit v2", "Shop/Shop.Tests", "An_order_is_stored"),
    ];

    public static async Task RunAsync()
    {
        foreach (var (name, project, test) in _samples)
        {
            var assembly = Path.Combine("samples", project, "bin", "Debug", "net11.0", $"{Path.GetFileName(project)}.dll");
            var (oneTest, noTest) = (new Series(name), new Series("the same without a test"));
            for (var round = -1; round < Rounds; round++)
            {
                var one = await MeasureAsync(assembly, test, "Passed!");
                var none = await MeasureAsync(assembly, "NoSuchTest", "No test matches");
                if (round >= 0)
                {
                    oneTest.Add(one);
                    noTest.Add(none);
                }
            }

            Series.Print(oneTest, noTest);
        }
    }

    private static async Task<TimeSpan> MeasureAsync(string assembly, string filter, string expectedOutput)
    {
        var begin = Stopwatch.GetTimestamp();
        using var process = Process.Start(new ProcessStartInfo("dotnet", ["test", assembly, "--filter", filter])
        {
            RedirectStandardOutput = true,
            Environment = { ["DOTNET_CLI_UI_LANGUAGE"] = "en" },
        })!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return output.Contains(expectedOutput, StringComparison.Ordinal)
            ? Stopwatch.GetElapsedTime(begin)
            : throw new InvalidOperationException($"{assembly} did not run. Call 'dotnet build' first. {output}");
    }
}
