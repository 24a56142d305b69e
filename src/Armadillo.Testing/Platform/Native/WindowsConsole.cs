using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Armadillo.Testing.Native;

/// <summary>Ctrl+C on Windows, which reaches all processes of a console.</summary>
[SupportedOSPlatform("windows")]
internal static partial class WindowsConsole
{
    private const uint ControlC = 0;

    /// <summary>Stops ignoring Ctrl+C. A process may have inherited that, and would pass it on to the processes that it starts.</summary>
    public static void AllowInterrupts() => _ = SetConsoleCtrlHandler(0, add: 0);

    /// <summary>Sends Ctrl+C to the console of a process. The caller loses its own console, so a test host must not call this.</summary>
    /// <returns>Zero, or the error code of Windows.</returns>
    public static int Interrupt(int pid)
    {
        _ = FreeConsole();
        return AttachConsole(pid) != 0 && SetConsoleCtrlHandler(0, add: 1) != 0 && GenerateConsoleCtrlEvent(ControlC, 0) != 0
            ? 0
            : Marshal.GetLastPInvokeError();
    }

    [LibraryImport("kernel32.dll")]
    private static partial int FreeConsole();

    [LibraryImport("kernel32.dll", SetLastError = true)]
    private static partial int AttachConsole(int pid);

    [LibraryImport("kernel32.dll", SetLastError = true)]
    private static partial int SetConsoleCtrlHandler(nint handler, int add);

    [LibraryImport("kernel32.dll", SetLastError = true)]
    private static partial int GenerateConsoleCtrlEvent(uint controlEvent, int processGroup);
}
