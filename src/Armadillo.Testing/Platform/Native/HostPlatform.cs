using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Armadillo.Testing.Native;

/// <summary>What the operating system offers. No other code of the core asks which one it is.</summary>
internal static class HostPlatform
{
    /// <summary>Lets the tests of this library run on Linux as on a system without its process files and notifications.</summary>
    internal const string PortableVariable = "TEST_ARMADILLO_AS_ON_OTHER_SYSTEMS";

    private static readonly bool _isPortable = Environment.GetEnvironmentVariable(PortableVariable) is not null;

    /// <summary>
    /// Process files below /proc, which show states, descriptors and sockets; process handles that report exact exits; sockets without a
    /// file; notifications about files that are still written to.
    /// </summary>
    [SupportedOSPlatformGuard("linux")]
    public static bool IsLinux => !_isPortable && OperatingSystem.IsLinux();

    /// <summary>Signals, file modes, numbered users and a POSIX shell.</summary>
    [UnsupportedOSPlatformGuard("windows")]
    public static bool IsPosix => !OperatingSystem.IsWindows();

    /// <summary>Job objects.</summary>
    [SupportedOSPlatformGuard("windows")]
    public static bool IsWindows => OperatingSystem.IsWindows();

    /// <summary>Software is usually installed with Homebrew.</summary>
    public static bool UsesHomebrew => OperatingSystem.IsMacOS();

    public static int BusErrorSignal => OperatingSystem.IsMacOS() ? 10 : 7;

    public static int FirstUserSignal => OperatingSystem.IsMacOS() ? 30 : 10;

    public static int SecondUserSignal => OperatingSystem.IsMacOS() ? 31 : 12;

    public static int BadSystemCallSignal => OperatingSystem.IsMacOS() ? 12 : 31;

    public static int ContinueSignal => OperatingSystem.IsMacOS() ? 19 : 18;

    public static int StopSignal => OperatingSystem.IsMacOS() ? 17 : 19;

    public static int TerminalStopSignal => OperatingSystem.IsMacOS() ? 18 : 20;

    public static int ChildSignal => OperatingSystem.IsMacOS() ? 20 : 17;

    public static string LoopbackInterface => OperatingSystem.IsMacOS() ? "lo0" : "lo";

    /// <summary>The variables in which programs look for the directory of their temporary files.</summary>
    public static IReadOnlyList<string> TemporaryDirectoryVariables { get; } = OperatingSystem.IsWindows() ? ["TMP", "TEMP"] : ["TMPDIR"];

    /// <summary>The current user's cache directory.</summary>
    public static string CacheDirectory
    {
        get
        {
            if (OperatingSystem.IsWindows())
            {
                return Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData);
            }

            var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
            return Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is { } cache && Path.IsPathRooted(cache) ? cache
                : home.Length == 0 ? Path.GetTempPath()
                : Path.Combine(home, OperatingSystem.IsMacOS() ? "Library/Caches" : ".cache");
        }
    }

    /// <summary>The runtime identifier of Linux programs for this machine's processor, for example <c>linux-x64</c>.</summary>
    public static string LinuxRuntimeIdentifier => "linux-" + RuntimeInformation.ProcessArchitecture.ToString().ToLowerInvariant();

    /// <summary>Keeps Ctrl-C away from a process, and its window from the screen. On POSIX systems the process has to ignore the signal itself.</summary>
    public static void DetachFromConsoleInterrupt(ProcessStartInfo start)
    {
        if (OperatingSystem.IsWindows())
        {
            // Otherwise it would share the console of this process, or open a window where there is none, as in an IDE.
            (start.CreateNewProcessGroup, start.CreateNoWindow) = (true, true);
        }
    }

    /// <summary>Name of a program's file.</summary>
    public static string GetExecutableFileName(string program) => OperatingSystem.IsWindows() && !Path.HasExtension(program) ? program + ".exe" : program;
}
