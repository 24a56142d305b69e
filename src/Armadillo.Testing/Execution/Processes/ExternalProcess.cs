using System.Runtime.Versioning;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Processes;

/// <summary>Waits for the exit of a process that this library did not start. Only its parent gets the exit code.</summary>
internal static class ExternalProcess
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>Completes when the process has exited. Notified by the kernel on Linux, otherwise by polling.</summary>
    public static async Task WaitForExitAsync(ProcessIdentity process, TimeProvider time, CancellationToken cancellationToken)
    {
        if (HostPlatform.IsLinux && ProcessHandle.Open(process.Pid) is >= 0 and var handle)
        {
            await WaitForExitAsync(handle, process, cancellationToken).ConfigureAwait(false);
            return;
        }

        while (ProcessTable.IsRunning(process.Pid, process.StartTicks))
        {
            await Task.Delay(Interval, time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The token is not passed to the task, which must close the handle.</summary>
    [SupportedOSPlatform("linux")]
    private static Task WaitForExitAsync(int handle, ProcessIdentity process, CancellationToken cancellationToken) => Task.Factory.StartNew(
        () => WaitForExit(handle, process, cancellationToken), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>The descriptor becomes readable when the process exits; the timeout is there only to observe the token.</summary>
    [SupportedOSPlatform("linux")]
    private static unsafe void WaitForExit(int handle, ProcessIdentity process, CancellationToken cancellationToken)
    {
        try
        {
            var pollDescriptor = new LibC.PollDescriptor { Descriptor = handle, Events = LibC.PollIn };
            while (ProcessTable.IsRunning(process.Pid, process.StartTicks))
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (LibC.Poll(&pollDescriptor, 1, (int)Interval.TotalMilliseconds) > 0)
                {
                    return;
                }
            }
        }
        finally
        {
            _ = LibC.Close(handle);
        }
    }
}
