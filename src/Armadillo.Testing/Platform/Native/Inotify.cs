using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Armadillo.Testing.Native;

/// <summary>Notifications from the kernel that a file was written to (inotify(7)), and an event that ends the wait for them.</summary>
[SupportedOSPlatform("linux")]
internal static partial class Inotify
{
    /// <summary>The watch number of an event that reports lost events.</summary>
    public const int OverflowWatch = -1;

    private const uint Modify = 0x2;
    private const int CloseOnExec = 0x80000;
    private const int NonBlocking = 0x800;
    private const int Interrupted = 4;

    public static SafeFileHandle Create() => Check(Init(CloseOnExec | NonBlocking), "inotify_init1");

    public static SafeFileHandle CreateWakeUp() => Check(EventFd(0, CloseOnExec | NonBlocking), "eventfd");

    /// <returns>Whether the file is watched; not when the user has no watch left (fs.inotify.max_user_watches).</returns>
    public static bool TryAddWatch(SafeFileHandle inotify, string path, out int watch)
    {
        watch = Add(inotify, path, Modify);
        return watch >= 0;
    }

    public static void RemoveWatch(SafeFileHandle inotify, int watch) => _ = Remove(inotify, watch);

    /// <summary>Sleeps until something was written or the wake-up was signalled.</summary>
    public static unsafe void Wait(SafeFileHandle inotify, SafeFileHandle wakeUp)
    {
        var descriptors = stackalloc LibC.PollDescriptor[2];
        descriptors[0] = new LibC.PollDescriptor { Descriptor = (int)inotify.DangerousGetHandle(), Events = LibC.PollIn };
        descriptors[1] = new LibC.PollDescriptor { Descriptor = (int)wakeUp.DangerousGetHandle(), Events = LibC.PollIn };
        while (LibC.Poll(descriptors, 2, -1) < 0 && Marshal.GetLastPInvokeError() == Interrupted)
        {
        }
    }

    /// <summary>Reads pending events; 0 when there are none.</summary>
    public static unsafe int Read(SafeFileHandle inotify, byte[] buffer)
    {
        fixed (byte* bytes = buffer)
        {
            return Math.Max(0, (int)LibC.Read((int)inotify.DangerousGetHandle(), bytes, buffer.Length));
        }
    }

    public static unsafe void WakeUp(SafeFileHandle wakeUp)
    {
        var one = 1UL;
        _ = LibC.Write((int)wakeUp.DangerousGetHandle(), (byte*)&one, sizeof(ulong));
    }

    private static SafeFileHandle Check(SafeFileHandle handle, string call) =>
        handle.IsInvalid ? throw new IOException($"{call} failed with errno {Marshal.GetLastPInvokeError()}.") : handle;

    [LibraryImport("libc", EntryPoint = "inotify_init1", SetLastError = true)]
    private static partial SafeFileHandle Init(int flags);

    [LibraryImport("libc", EntryPoint = "eventfd", SetLastError = true)]
    private static partial SafeFileHandle EventFd(uint initial, int flags);

    [LibraryImport("libc", EntryPoint = "inotify_add_watch", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Add(SafeFileHandle inotify, string path, uint mask);

    [LibraryImport("libc", EntryPoint = "inotify_rm_watch", SetLastError = true)]
    private static partial int Remove(SafeFileHandle inotify, int watch);
}
