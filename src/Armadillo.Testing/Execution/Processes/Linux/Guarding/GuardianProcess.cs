using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Processes.Guarding;

/// <summary>
/// Starts the guardian's program with an environment of its own, and as an orphan: whoever kills this process together with
/// its children (hang detection of test platforms does) must not hit the guardian first, because then the grandchildren of
/// the servers would be out of everybody's reach.
/// </summary>
[SupportedOSPlatform("linux")]
internal static class GuardianProcess
{
    // What the dynamic loader and the host resolver need; everything else (profilers, startup hooks, coverage, garbage
    // collector settings of the test run) would slow the guardian down or break it.
    private static readonly string[] KeptVariables = ["PATH", "HOME", "TMPDIR", "LD_LIBRARY_PATH", "LANG"];

    // A background job of a shell gets /dev/null as standard input unless it is told otherwise.
    // The limit of core files is inherited by every server; sh counts it in blocks of 512 bytes.
    private const string DetachScript = "ulimit -S -c \"$1\" 2>/dev/null || ulimit -S -c \"$(ulimit -H -c)\" 2>/dev/null; shift; exec 3<&0; \"$@\" <&3 3<&- &";

    /// <param name="program">The program and its first arguments.</param>
    /// <param name="coreBytes">Largest core file of the processes that it starts.</param>
    internal static Process Start(IEnumerable<string> program, long coreBytes)
    {
        if (!ProcStat.TryRead(Environment.ProcessId, out var self))
        {
            throw new ProcessLaunchException(
                "/proc is not readable: the guardian cannot watch this process. Mount /proc, or choose the portable launcher.");
        }

        string[] arguments =
        [
            "-c", DetachScript, "armadillo-guardian", (coreBytes / 512).ToString(CultureInfo.InvariantCulture), .. program,
            self.Pid.ToString(CultureInfo.InvariantCulture), self.StartTicks.ToString(CultureInfo.InvariantCulture),
        ];
        var startInfo = new ProcessStartInfo("/bin/sh", arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = "/",
        };
        startInfo.Environment.Clear();
        foreach (var name in KeptVariables)
        {
            if (Environment.GetEnvironmentVariable(name) is { } value)
            {
                startInfo.Environment[name] = value;
            }
        }

        startInfo.Environment["DOTNET_EnableDiagnostics"] = "0";
        startInfo.Environment["DOTNET_TieredPGO"] = "0";
        return Process.Start(startInfo)!;
    }
}

/// <summary>The dotnet program that can run the guardian, and the runtime version to ask it for.</summary>
/// <param name="Path">Path of the program.</param>
/// <param name="RuntimeVersion">Version of Microsoft.NETCore.App that it has.</param>
internal sealed record DotnetMuxer(string Path, string RuntimeVersion)
{
    /// <summary>Searches beside the runtime of this process, then in DOTNET_ROOT, then on PATH.</summary>
    internal static DotnetMuxer? Find()
    {
        var fileName = HostPlatform.GetExecutableFileName("dotnet");

        // <root>/shared/Microsoft.NETCore.App/<version>/ - unless this program is self-contained.
        var runtime = new DirectoryInfo(RuntimeEnvironment.GetRuntimeDirectory());
        var currentDotnet = runtime.Parent?.Parent?.Parent is { } root && runtime.Parent.Name == "Microsoft.NETCore.App"
            ? System.IO.Path.Combine(root.FullName, fileName)
            : null;
        if (currentDotnet is not null && File.Exists(currentDotnet))
        {
            return new DotnetMuxer(currentDotnet, runtime.Name);
        }

        var roots = (Environment.GetEnvironmentVariable("DOTNET_ROOT") is { Length: > 0 } dotnetRoot ? [dotnetRoot] : Array.Empty<string>())
            .Concat(SearchPath.Directories);
        return roots.Select(directory => System.IO.Path.Combine(directory, fileName)).FirstOrDefault(File.Exists) is { } dotnet
            ? new DotnetMuxer(dotnet, "11.0.0")
            : null;
    }
}
