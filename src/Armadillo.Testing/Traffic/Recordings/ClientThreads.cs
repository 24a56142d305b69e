using System.Buffers.Text;
using System.Globalization;
using System.Runtime.Versioning;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Recordings;

/// <summary>
/// Waits until the test process has had the CPU time to send what its clients have queued. Such a request is with the thread pool, or with
/// a thread that is ready to run, so the silence of a connection proves nothing on a busy machine. Only Linux shows the threads.
/// </summary>
internal static class ClientThreads
{
    /// <summary>A thread that computes for longer is taken to work for another test.</summary>
    private static readonly TimeSpan _maxCpuTime = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan _interval = TimeSpan.FromMilliseconds(HostPlatform.IsLinux ? 1 : 15);

    /// <summary>Uses a thread of its own, because polling on the pool would keep the pool busy.</summary>
    public static Task WaitUntilIdleAsync(TimeSpan timeout) => Task.Factory.StartNew(
        () => WaitUntilIdle(timeout), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    public static void WaitUntilIdle(TimeSpan timeout)
    {
        var deadline = Deadline.After(timeout, TimeProvider.System);
        var firstCpuTimes = new Dictionary<int, TimeSpan>();
        using var pause = new ManualResetEvent(false);

        // One pass can miss work that moves to a thread which it has passed already.
        for (var idlePasses = 0; idlePasses < 3 && !deadline.HasPassed;)
        {
            pause.WaitOne(_interval);
            var isBusy = FileErrors.ReadOr(false, () => HostPlatform.IsLinux && HasReadyThread(firstCpuTimes));
            idlePasses = isBusy || ThreadPool.PendingWorkItemCount > 0 ? 0 : idlePasses + 1;
        }
    }

    [SupportedOSPlatform("linux")]
    private static bool HasReadyThread(Dictionary<int, TimeSpan> firstCpuTimes)
    {
        var own = Path.GetFileName(new DirectoryInfo("/proc/thread-self").LinkTarget);
        var hasReadyThread = false;
        foreach (var name in Directory.EnumerateDirectories("/proc/self/task").Select(Path.GetFileName).Where(name => name != own))
        {
            var id = int.Parse(name!, CultureInfo.InvariantCulture);
            if (ProcStat.TryRead(id, out var stat) && stat.State is 'R' or 'D' && !IsBackgroundCompiler(id))
            {
                var cpuTime = ReadCpuTime(id);
                firstCpuTimes.TryAdd(id, cpuTime);
                hasReadyThread |= cpuTime - firstCpuTimes[id] < _maxCpuTime;
            }
        }

        return hasReadyThread;
    }

    [SupportedOSPlatform("linux")]
    private static bool IsBackgroundCompiler(int thread) => ProcFile.ReadName(thread).StartsWith(".NET Tiered", StringComparison.Ordinal);

    [SupportedOSPlatform("linux")]
    private static TimeSpan ReadCpuTime(int thread)
    {
        Span<byte> text = stackalloc byte[64];
        if (ProcFile.Read(thread, "schedstat"u8, text) is > 0 and var length && Utf8Parser.TryParse(text[..length], out long time, out _))
        {
            return TimeSpan.FromTicks(time / TimeSpan.NanosecondsPerTick);
        }

        return TimeSpan.Zero;
    }
}
