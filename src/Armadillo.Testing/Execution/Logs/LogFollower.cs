using System.Collections.Concurrent;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Logs;

/// <summary>Reads log files when they grow: notified by the kernel on Linux, otherwise by polling.</summary>
internal abstract class LogFollower : IDisposable
{
    public static LogFollower Create(TimeProvider time)
    {
        try
        {
            return HostPlatform.IsLinux ? new InotifyLogFollower(time) : new PollingLogFollower(time);
        }
        catch (IOException)
        {
            // A user has 128 inotify instances by default; editors and build servers can use them up.
            return new PollingLogFollower(time);
        }
    }

    /// <summary>Follows the file until the result is disposed.</summary>
    public abstract IDisposable Follow(LogTail tail);

    public abstract void Dispose();
}

/// <summary>Polls all logs every 50 ms, for systems without notifications for files that are still open.</summary>
internal sealed class PollingLogFollower : LogFollower
{
    private readonly ConcurrentDictionary<LogTail, byte> _tails = new();
    private readonly ITimer _timer;

    public PollingLogFollower(TimeProvider time)
    {
        var interval = TimeSpan.FromMilliseconds(50);
        _timer = time.CreateTimer(_ => DrainAll(), null, interval, interval);
    }

    public override IDisposable Follow(LogTail tail)
    {
        _tails[tail] = 0;
        return new Disposal(() => _tails.TryRemove(tail, out _));
    }

    public override void Dispose() => _timer.Dispose();

    private void DrainAll()
    {
        foreach (var tail in _tails.Keys)
        {
            _ = tail.TryReadToEnd();
        }
    }
}
