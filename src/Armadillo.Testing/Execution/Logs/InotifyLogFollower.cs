using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Runtime.Versioning;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Native;
using Microsoft.Win32.SafeHandles;

namespace Armadillo.Testing.Logs;

/// <summary>One thread reads all logs of a service container.</summary>
[SupportedOSPlatform("linux")]
internal sealed class InotifyLogFollower : LogFollower
{
    private readonly SafeFileHandle _inotify = Inotify.Create();
    private readonly ConcurrentDictionary<int, LogTail> _tails = new();
    private readonly SafeFileHandle _wakeUp = Inotify.CreateWakeUp();
    private readonly Lock _closeLock = new();
    private readonly Lazy<PollingLogFollower> _polling;
    private volatile bool _ended;

    /// <exception cref="IOException">The user has no inotify instance left.</exception>
    public InotifyLogFollower(TimeProvider time)
    {
        _polling = new Lazy<PollingLogFollower>(() => new PollingLogFollower(time));
        var thread = new Thread(Read) { IsBackground = true, Name = "armadillo logs" };
        thread.Start();
    }

    public override IDisposable Follow(LogTail tail)
    {
        if (!Inotify.TryAddWatch(_inotify, tail.Path, out var watch))
        {
            return _polling.Value.Follow(tail);
        }

        _tails[watch] = tail;

        // What was written before the watch began.
        _ = tail.TryReadToEnd();
        return new Disposal(() =>
        {
            lock (_closeLock)
            {
                if (_tails.TryRemove(watch, out _) && !_inotify.IsClosed)
                {
                    Inotify.RemoveWatch(_inotify, watch);
                }
            }
        });
    }

    public override void Dispose()
    {
        if (_ended)
        {
            return;
        }

        _ended = true;
        if (_polling.IsValueCreated)
        {
            _polling.Value.Dispose();
        }

        lock (_closeLock)
        {
            if (!_wakeUp.IsClosed)
            {
                Inotify.WakeUp(_wakeUp);
            }
        }
    }

    private void Read()
    {
        var buffer = new byte[64 * 1024];

        // The logs that grew. One with more to read than one pass allows stays for the next pass.
        var pendingWatches = new HashSet<int>();
        while (!_ended)
        {
            if (pendingWatches.Count == 0)
            {
                Inotify.Wait(_inotify, _wakeUp);
            }

            var length = Inotify.Read(_inotify, buffer);
            for (var offset = 0; offset + 16 <= length;)
            {
                pendingWatches.Add(BinaryPrimitives.ReadInt32LittleEndian(buffer.AsSpan(offset)));
                offset += 16 + BinaryPrimitives.ReadInt32LittleEndian(buffer.AsSpan(offset + 12));
            }

            // The kernel's queue overflowed and notifications were lost, so all files are read.
            if (pendingWatches.Remove(Inotify.OverflowWatch))
            {
                pendingWatches.UnionWith(_tails.Keys);
            }

            pendingWatches.RemoveWhere(watch => !_tails.TryGetValue(watch, out var tail) || tail.TryReadToEnd());
        }

        lock (_closeLock)
        {
            _inotify.Dispose();
            _wakeUp.Dispose();
        }
    }
}
