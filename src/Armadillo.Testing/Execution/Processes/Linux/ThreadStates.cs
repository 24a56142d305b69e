using System.Globalization;
using System.Runtime.Versioning;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Processes;

/// <summary>
/// Waits until the process table shows a process stopped or running: a sent signal alone proves neither. On the system's
/// clock, because the kernel does not follow an injected one.
/// </summary>
[SupportedOSPlatform("linux")]
internal static class ThreadStates
{
    private static readonly TimeSpan FirstInterval = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan MaxInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>Returns as soon as the state is reached or the process has exited.</summary>
    internal static Task WaitAsync(int pid, bool stopped, Task exited, CancellationToken cancellationToken) =>
        WaitAsync(() => IsReached(pid, stopped), exited, cancellationToken);

    /// <summary>
    /// Returns as soon as the process is set to die with its parent. If it were suspended earlier, it would survive a
    /// host and a guardian that are killed.
    /// </summary>
    internal static Task WaitUntilParentDeathSignalIsSetAsync(int pid, Task exited, CancellationToken cancellationToken) =>
        WaitAsync(() => !ExecChain.IsSettingParentDeathSignal(pid), exited, cancellationToken);

    /// <summary>Whether a thread of the process is running, or waits for a CPU or the disk.</summary>
    internal static bool IsWorking(int pid) => HasThread(pid, static state => state is 'R' or 'D');

    private static async Task WaitAsync(Func<bool> isReached, Task exited, CancellationToken cancellationToken)
    {
        var interval = FirstInterval;
        while (!exited.IsCompleted && !isReached())
        {
            var pause = Task.Delay(interval, TimeProvider.System, cancellationToken);
            if (await Task.WhenAny(pause, exited).ConfigureAwait(false) == pause)
            {
                await pause.ConfigureAwait(false);
            }

            interval = interval * 2 < MaxInterval ? interval * 2 : MaxInterval;
        }
    }

    /// <summary>A process that is gone has reached every state; its exit arrives in a moment.</summary>
    private static bool IsReached(int pid, bool stopped) =>
        !HasThread(pid, state => state is not ('Z' or 'X' or 'x') && state is 'T' or 't' != stopped);

    private static bool HasThread(int pid, Func<char, bool> hasState)
    {
        try
        {
            foreach (var directory in Directory.EnumerateDirectories($"/proc/{pid.ToString(CultureInfo.InvariantCulture)}/task"))
            {
                var thread = int.Parse(directory.AsSpan(directory.LastIndexOf('/') + 1), NumberStyles.None, CultureInfo.InvariantCulture);

                // Threads are found below /proc by their own number as well, though no listing shows them there.
                if (ProcStat.TryRead(thread, out var stat) && hasState(stat.State))
                {
                    return true;
                }
            }

            return false;
        }
        catch (IOException)
        {
            // It has exited. While it does, the error is ESRCH instead of ENOENT.
            return false;
        }
    }
}
