using System.Diagnostics;
using System.Globalization;

namespace Armadillo.ArangodEmulator.Metrics;

/// <summary>Real figures of this process, from /proc. Other systems do not report page faults.</summary>
internal sealed record ProcessFigures(
    long MinorFaults, long MajorFaults, double UserSeconds, double SystemSeconds, long Threads, long ResidentBytes, long VirtualBytes)
{
    // Both are constants of every Linux that .NET runs on.
    private const double TicksPerSecond = 100;

    public static int CountDescriptors()
    {
        if (!OperatingSystem.IsWindows())
        {
            return Directory.GetFileSystemEntries(OperatingSystem.IsLinux() ? "/proc/self/fd" : "/dev/fd").Length;
        }

        using var process = Process.GetCurrentProcess();
        return process.HandleCount;
    }

    public static ProcessFigures Read()
    {
        if (!OperatingSystem.IsLinux())
        {
            using var process = Process.GetCurrentProcess();
            return new ProcessFigures(
                0, 0, process.UserProcessorTime.TotalSeconds, process.PrivilegedProcessorTime.TotalSeconds, process.Threads.Count,
                process.WorkingSet64, process.VirtualMemorySize64);
        }

        var stat = File.ReadAllText("/proc/self/stat");
        var fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
        long Field(int number) => long.Parse(fields[number - 3], CultureInfo.InvariantCulture);
        return new ProcessFigures(
            Field(10), Field(12), Field(14) / TicksPerSecond, Field(15) / TicksPerSecond, Field(20),
            Field(24) * Environment.SystemPageSize, Field(23));
    }
}
