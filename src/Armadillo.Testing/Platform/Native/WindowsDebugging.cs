using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Armadillo.Testing.Native;

/// <summary>Asks Windows about the debugger of another process. There, a managed debugger attaches as a native one does.</summary>
[SupportedOSPlatform("windows")]
internal static partial class WindowsDebugging
{
    private const uint QueryInformation = 0x0400;

    public static bool IsDebugged(int pid)
    {
        using var process = OpenProcess(QueryInformation, inherit: 0, pid);
        return !process.IsInvalid && CheckRemoteDebuggerPresent(process, out var isPresent) != 0 && isPresent != 0;
    }

    [LibraryImport("kernel32.dll")]
    private static partial SafeProcessHandle OpenProcess(uint access, int inherit, int pid);

    [LibraryImport("kernel32.dll")]
    private static partial int CheckRemoteDebuggerPresent(SafeProcessHandle process, out int isPresent);
}
