using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;

namespace TestRunner;

/// <summary>Runs <c>dotnet test</c> on one assembly.</summary>
internal sealed partial class TestHost(TimeSpan timeout, string? selection) : IDisposable
{
    private const int TimedOutExitCode = 124;
    private const int KilledExitCode = 137;

    private readonly DirectoryInfo _results = Directory.CreateTempSubdirectory("test-results-");
    private int _runCount;

    /// <summary>Has an entry for each test method that was left out because its recordings are missing.</summary>
    public DirectoryInfo Undiscovered => _results.CreateSubdirectory("undiscovered");

    /// <summary>Runs the selected tests of the assembly, or those of one method.</summary>
    public async Task<AssemblyRun> RunAsync(FileInfo assembly, string? method = null)
    {
        var files = Path.Combine(_results.FullName, Interlocked.Increment(ref _runCount).ToString(CultureInfo.InvariantCulture));
        var expression = method is null ? selection : $"FullyQualifiedName={FilterOperators().Replace(method, @"\$0")}";
        string[] filter = expression is null ? [] : ["--filter", expression];
        string[] test = ["dotnet", "test", assembly.FullName, "--nologo", "--logger", $"trx;LogFileName={files}.trx", .. filter];
        string[] limit = ["timeout", "--signal=INT", "--kill-after=30", timeout.TotalSeconds.ToString(CultureInfo.InvariantCulture)];

        // Output goes to a file: a process that outlives the tests would keep a pipe open.
        string[] command = [.. CpuMeter.GetPrefix($"{files}.cpu"), .. limit, .. test];
        var start = new ProcessStartInfo("sh", ["-c", "exec \"$@\" > \"$0\" 2>&1", $"{files}.log", .. command])
        {
            // The results say only in words that a test host has crashed.
            Environment = { ["DOTNET_CLI_UI_LANGUAGE"] = "en", ["UNDISCOVERED_TESTS"] = Undiscovered.FullName },
        };
        var began = Stopwatch.GetTimestamp();
        using var process = Process.Start(start)!;
        await process.WaitForExitAsync();

        var trx = File.Exists($"{files}.trx") ? TrxFile.Read($"{files}.trx") : null;
        var problem = FindProblem(process.ExitCode, trx);
        return new AssemblyRun(assembly, trx?.Results ?? [], problem, File.ReadAllLines($"{files}.log"), Stopwatch.GetElapsedTime(began))
        {
            CpuTime = CpuMeter.Read($"{files}.cpu"),
        };
    }

    public void Dispose() => _results.Delete(recursive: true);

    private string? FindProblem(int exitCode, TrxFile? trx) => (exitCode, trx) switch
    {
        (TimedOutExitCode, _) => $"the test host timed out after {timeout.TotalSeconds} s",
        (KilledExitCode, _) => $"the test host was killed, or did not stop at its timeout of {timeout.TotalSeconds} s",
        (_, null) => $"the run wrote no results and ended with exit code {exitCode}",
        (0, _) => null,
        (_, { Error: { } error }) => error,
        _ when !trx.Results.Any(result => result.Outcome == Outcome.Failed) => $"no test failed, but the exit code was {exitCode}",
        _ => null,
    };

    [GeneratedRegex(@"[\\()&|=!~]")]
    private static partial Regex FilterOperators();
}
