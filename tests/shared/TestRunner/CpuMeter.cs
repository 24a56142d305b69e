using System.Collections;
using System.ComponentModel;
using System.Globalization;
using System.Runtime.InteropServices;

namespace TestRunner;

/// <summary>
/// Measures the CPU time of a command with all its descendants. The system only adds up the children that a process has waited for, and
/// servers often outlive their parents. So the command runs below a second instance of this executable, which adopts the orphans.
/// </summary>
internal static partial class CpuMeter
{
    public const string Option = "--measure-cpu";

    private const int SetChildSubreaper = 36;
    private const int UsageOfChildren = -1;
    private const int NoHang = 1;
    private const int BrokenPipe = 13;
    private const int Interrupted = 4;

    /// <summary>Returns the words to put before a command, so that its CPU time is written to the file.</summary>
    public static string[] GetPrefix(string file) => ["dotnet", typeof(CpuMeter).Assembly.Location, Option, file];

    /// <summary>Returns the time in the file, or zero if the measurement was killed.</summary>
    public static TimeSpan Read(string file) =>
        File.Exists(file) ? TimeSpan.FromTicks(long.Parse(File.ReadAllText(file), CultureInfo.InvariantCulture)) : TimeSpan.Zero;

    /// <summary>Runs the command, and returns its exit code as a shell would.</summary>
    public static int Run(string file, string[] command)
    {
        if (OperatingSystem.IsLinux())
        {
            _ = Prctl(SetChildSubreaper, 1, 0, 0, 0);
        }

        var status = WaitFor(Spawn(command));
        while (WaitPid(-1, out _, NoHang) > 0)
        {
            // The time of an orphan that has ended counts once it has been waited for.
        }

        // struct rusage begins with the seconds and microseconds in user mode, and those in the kernel.
        var usage = new long[18];
        _ = GetRUsage(UsageOfChildren, usage);
        var time = TimeSpan.FromSeconds(usage[0] + usage[2]) + TimeSpan.FromMicroseconds((int)usage[1] + (int)usage[3]);
        File.WriteAllText(file, time.Ticks.ToString(CultureInfo.InvariantCulture));

        var signal = status & 0x7F;
        return signal == 0 ? (status >> 8) & 0xFF : 128 + signal;
    }

    /// <summary>Does without <c>Process</c>, which must be the only one that waits for its children.</summary>
    private static int Spawn(string[] command)
    {
        // .NET ignores this signal, and the command would inherit that.
        _ = Signal(BrokenPipe, handler: 0);

        var variables = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().Select(entry => $"{entry.Key}={entry.Value}");
        var error = PosixSpawn(out var pid, command[0], fileActions: 0, attributes: 0, [.. command, null], [.. variables, null]);
        return error == 0 ? pid : throw new Win32Exception(error);
    }

    /// <summary>Waits for one child, and meanwhile for each orphan that ends.</summary>
    private static int WaitFor(int pid)
    {
        while (true)
        {
            var ended = WaitPid(-1, out var status, options: 0);
            if (ended == pid)
            {
                return status;
            }

            if (ended < 0 && Marshal.GetLastPInvokeError() is not Interrupted and var error)
            {
                throw new Win32Exception(error);
            }
        }
    }

    [LibraryImport("libc", EntryPoint = "prctl")]
    private static partial int Prctl(int option, nint value, nint third, nint fourth, nint fifth);

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint Signal(int signal, nint handler);

    [LibraryImport("libc", EntryPoint = "posix_spawnp", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int PosixSpawn(
        out int pid, string executable, nint fileActions, nint attributes, string?[] arguments, string?[] variables);

    [LibraryImport("libc", EntryPoint = "waitpid", SetLastError = true)]
    private static partial int WaitPid(int pid, out int status, int options);

    [LibraryImport("libc", EntryPoint = "getrusage")]
    private static partial int GetRUsage(int who, [Out] long[] usage);
}
