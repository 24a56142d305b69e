using System.Globalization;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Processes;

/// <summary>Observes from outside whether a debugger is attached to a .NET process, and what the process does meanwhile.</summary>
internal static class ManagedDebugging
{
    public static bool IsSupported => HostPlatform.IsLinux || HostPlatform.IsWindows;

    /// <summary>On Linux, the runtime waits at a named pipe, and has a descriptor for it only while a debugger is connected.</summary>
    public static bool IsAttached(int pid)
    {
        if (HostPlatform.IsWindows)
        {
            return WindowsDebugging.IsDebugged(pid);
        }

        var pipe = string.Create(CultureInfo.InvariantCulture, $"/clr-debug-pipe-{pid}-");
        return List(pid, "fd").Any(descriptor => Read(() => new FileInfo(descriptor).LinkTarget).Contains(pipe, StringComparison.Ordinal));
    }

    /// <summary>Returns zeros where the system does not tell.</summary>
    public static RuntimeWakeUps CountWakeUps(int pid)
    {
        const string Counter = "voluntary_ctxt_switches:";
        long debugger = 0, timer = 0, heartbeat = 0;
        foreach (var thread in HostPlatform.IsWindows ? [] : List(pid, "task"))
        {
            var lines = Read(() => File.ReadAllText($"{thread}/status")).Split('\n');
            if (Array.Find(lines, line => line.StartsWith(Counter, StringComparison.Ordinal)) is { } line)
            {
                var count = long.Parse(line.AsSpan(Counter.Length), CultureInfo.InvariantCulture);
                debugger += lines[0] == "Name:\t.NET Debugger" ? count : 0;
                timer += lines[0] == "Name:\t.NET Timer" ? count : 0;
                heartbeat += lines[0] == "Name:\tKestrel Timer" ? count : 0;
            }
        }

        return new RuntimeWakeUps(debugger, timer, heartbeat);
    }

    private static string[] List(int pid, string directory)
    {
        string[] entries = [];
        var path = string.Create(CultureInfo.InvariantCulture, $"/proc/{pid}/{directory}");
        FileErrors.Ignore(() => entries = Directory.GetFileSystemEntries(path));
        return entries;
    }

    /// <summary>Descriptors and threads disappear at any time.</summary>
    private static string Read(Func<string?> read)
    {
        string? text = null;
        FileErrors.Ignore(() => text = read());
        return text ?? "";
    }
}

/// <summary>How often some threads of a .NET process have woken up.</summary>
/// <param name="Debugger">The thread that suspends the others for a debugger, and answers its questions.</param>
/// <param name="Timer">The thread that fires timers. It runs managed code, so a break stops it.</param>
/// <param name="Heartbeat">The thread with which Kestrel checks its connections each second. A break stops it too.</param>
internal readonly record struct RuntimeWakeUps(long Debugger, long Timer, long Heartbeat = 0);
