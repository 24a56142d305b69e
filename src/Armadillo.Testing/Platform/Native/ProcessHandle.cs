using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Armadillo.Testing.Native;

/// <summary>Process descriptors (pidfd_open(2), kernel 5.3). A signal sent through one never reaches another process.</summary>
[SupportedOSPlatform("linux")]
internal static class ProcessHandle
{
    private const nint PidfdSendSignal = 424;
    private const nint PidfdOpen = 434;
    private const nint PidfdGetFd = 438;

    /// <summary>Opens the process; negative when it is gone or the kernel is too old.</summary>
    internal static int Open(int pid) => (int)LibC.SystemCall(PidfdOpen, pid, 0, 0, 0);

    /// <summary>
    /// Duplicates a file descriptor of a process, with its position (pidfd_getfd(2), kernel 5.6). Negative when that is not permitted.
    /// </summary>
    internal static int Duplicate(int pid, int descriptor)
    {
        var handle = Open(pid);
        if (handle < 0)
        {
            return handle;
        }

        var copy = (int)LibC.SystemCall(PidfdGetFd, handle, descriptor, 0, 0);
        _ = LibC.Close(handle);
        return copy;
    }

    /// <summary>Sends a signal to exactly this process. <see langword="false"/> when it is gone.</summary>
    internal static bool Signal(int pid, long startTicks, int signal)
    {
        var handle = Open(pid);
        if (handle < 0)
        {
            // Old kernel: the check narrows the window, it cannot close it.
            return Marshal.GetLastPInvokeError() != LibC.Esrch
                && ProcStat.TryRead(pid, out var stat) && stat.StartTicks == startTicks
                && Posix.Kill(pid, signal) == 0;
        }

        try
        {
            // Checked after opening: from here on the descriptor and the pid mean the same process.
            return ProcStat.TryRead(pid, out var stat) && stat.StartTicks == startTicks
                && LibC.SystemCall(PidfdSendSignal, handle, signal, 0, 0) == 0;
        }
        finally
        {
            _ = LibC.Close(handle);
        }
    }
}
