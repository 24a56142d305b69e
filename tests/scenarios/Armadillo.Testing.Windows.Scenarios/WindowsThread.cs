using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Armadillo.Testing.Windows.Scenarios;

/// <summary>Asks Windows about a thread of another process.</summary>
internal static class WindowsThread
{
    private const uint SuspendAndResume = 2;

    /// <summary>Returns how often it is suspended, or -1 when it has ended. Only a further suspension reports that.</summary>
    public static int CountSuspensions(int id)
    {
        using var thread = OpenThread(SuspendAndResume, 0, id);
        var earlierSuspensions = SuspendThread(thread);
        _ = ResumeThread(thread);
        return earlierSuspensions;
    }

    [DllImport("kernel32.dll")]
    private static extern SafeWaitHandle OpenThread(uint access, int isInheritable, int id);

    [DllImport("kernel32.dll")]
    private static extern int SuspendThread(SafeWaitHandle thread);

    [DllImport("kernel32.dll")]
    private static extern int ResumeThread(SafeWaitHandle thread);
}
