using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Armadillo.Testing.Native;

/// <summary>A handle of a process on Windows. While it is open, no other process gets the PID.</summary>
[SupportedOSPlatform("windows")]
internal sealed partial class WindowsProcess : SafeHandleZeroOrMinusOneIsInvalid
{
    /// <param name="process">The handle, which this object closes.</param>
    /// <param name="pid">The PID of its process.</param>
    public WindowsProcess(nint process, int pid)
        : base(ownsHandle: true)
    {
        SetHandle(process);
        Pid = pid;
    }

    public int Pid { get; }

    public bool HasExited => WaitForSingleObject(this, 0) == 0;

    /// <summary>The start time in the unit of <see cref="ProcessTable.GetStartTicks"/>.</summary>
    public long StartTicks => GetProcessTimes(this, out var start, out _, out _, out _) != 0 ? DateTime.FromFileTimeUtc(start).Ticks : 0;

    /// <summary>Waits without holding a thread, and returns the exit code. The handle must stay open until then.</summary>
    public async Task<int> WaitForExitAsync(CancellationToken cancellationToken)
    {
        using var exit = new ExitEvent(handle);
        var exited = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var wait = ThreadPool.UnsafeRegisterWaitForSingleObject(
            exit, (_, _) => exited.TrySetResult(), state: null, Timeout.Infinite, executeOnlyOnce: true);
        try
        {
            await exited.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            wait.Unregister(null);
        }

        return GetExitCodeProcess(this, out var code) != 0 ? code : throw new Win32Exception();
    }

    /// <summary>Begins to kill the process, but not its descendants. Returns false when it is exiting already.</summary>
    public bool Terminate(int exitCode) => TerminateProcess(this, exitCode) != 0;

    /// <summary>Suspends all threads at once, which no function of kernel32 does. Each call needs one of <see cref="Resume"/>.</summary>
    /// <returns>False when Windows refused, as it does for a process that is exiting.</returns>
    public bool Suspend() => NtSuspendProcess(this) >= 0;

    public void Resume() => _ = NtResumeProcess(this);

    [LibraryImport("kernel32.dll")]
    internal static partial int CloseHandle(nint handle);

    protected override bool ReleaseHandle() => CloseHandle(handle) != 0;

    [LibraryImport("kernel32.dll")]
    private static partial uint WaitForSingleObject(SafeHandle process, uint milliseconds);

    [LibraryImport("kernel32.dll", SetLastError = true)]
    private static partial int GetExitCodeProcess(SafeHandle process, out int code);

    [LibraryImport("kernel32.dll")]
    private static partial int GetProcessTimes(SafeHandle process, out long start, out long exit, out long kernel, out long user);

    [LibraryImport("kernel32.dll")]
    private static partial int TerminateProcess(SafeHandle process, int exitCode);

    [LibraryImport("kernel32.dll", SetLastError = true)]
    private static partial int DuplicateHandle(nint from, nint handle, nint to, out nint copy, uint access, int inherit, uint options);

    [LibraryImport("ntdll.dll")]
    private static partial int NtSuspendProcess(SafeHandle process);

    [LibraryImport("ntdll.dll")]
    private static partial int NtResumeProcess(SafeHandle process);

    /// <summary>Has its own copy of the handle, because the thread pool may use it for a moment after a wait was cancelled.</summary>
    private sealed class ExitEvent : WaitHandle
    {
        private const nint CurrentProcess = -1;
        private const uint SameAccess = 2;

        public ExitEvent(nint process) =>
            SafeWaitHandle = DuplicateHandle(CurrentProcess, process, CurrentProcess, out var copy, 0, 0, SameAccess) != 0
                ? new SafeWaitHandle(copy, ownsHandle: true)
                : throw new Win32Exception();
    }
}
