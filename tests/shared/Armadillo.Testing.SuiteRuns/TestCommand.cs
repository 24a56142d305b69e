using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Armadillo.Testing.SuiteRuns;

/// <summary>The run of a test project that was built beside the calling one, in a process group of its own.</summary>
public sealed class TestCommand : IDisposable
{
    private readonly Process _process;
    private readonly Task<string> _output;
    private readonly Task<string> _error;

    private TestCommand(Process process)
    {
        _process = process;
        _output = process.StandardOutput.ReadToEndAsync();
        _error = process.StandardError.ReadToEndAsync();
    }

    public bool HasExited => _process.HasExited;

    /// <summary>Starts it.</summary>
    /// <param name="platform">What runs the tests.</param>
    /// <param name="project">Name of the project, or its path from the folder of the tests.</param>
    /// <param name="root">Directory for everything that the run writes.</param>
    /// <param name="arguments">More arguments for the platform.</param>
    /// <param name="environment">Variables on top of the caller's.</param>
    public static TestCommand Start(
        TestPlatform platform, string project, string root, IEnumerable<string> arguments, params IEnumerable<(string Name, string Value)> environment)
    {
        var start = new ProcessStartInfo("setsid") { RedirectStandardOutput = true, RedirectStandardError = true, WorkingDirectory = root };
        var segments = Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory).Split(Path.DirectorySeparatorChar);
        var testsIndex = Array.LastIndexOf(segments, "tests");
        segments[testsIndex + 1] = project.EndsWith("Scenarios", StringComparison.Ordinal) ? Path.Combine("scenarios", project) : project;
        var assembly = Path.GetFullPath(Path.Combine(["/", .. segments, $"{Path.GetFileName(project)}.dll"]));
        string[] command = [Dotnet, .. platform.Command, assembly, "--results-directory", root, .. arguments, .. platform.Settings];
        command.ToList().ForEach(start.ArgumentList.Add);
        start.Environment["SCENARIO_ROOT"] = root;
        foreach (var (name, value) in environment)
        {
            start.Environment[name] = value;
        }

        return new TestCommand(Process.Start(start)!);
    }

    private static string Dotnet => Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "..", "dotnet"));

    /// <summary>Sends SIGINT to the whole group, as a terminal does for Ctrl-C.</summary>
    public async Task InterruptAsync()
    {
        // setsid becomes the program that it starts, so its pid is the group's.
        using var kill = Process.Start("kill", ["-INT", "--", $"-{_process.Id}"]);
        await kill.WaitForExitAsync();
    }

    /// <summary>Waits for the end.</summary>
    /// <returns>Exit code, and everything that it wrote.</returns>
    public async Task<(int ExitCode, string Output)> WaitAsync(TimeSpan timeout)
    {
        await _process.WaitForExitAsync().WaitAsync(timeout);

        // A surviving process would keep them open.
        var texts = await Task.WhenAll(_output, _error).WaitAsync(timeout);
        return (_process.ExitCode, texts[0] + texts[1]);
    }

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.Dispose();
    }
}
