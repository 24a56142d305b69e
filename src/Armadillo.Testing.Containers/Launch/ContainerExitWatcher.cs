using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Containers.Launch;

/// <summary>
/// Asks the kernel how a process that is not a child of this one ended. The engine turns signals into exit codes above 128, and learns of an exit
/// later. Needs the engine's processes to be visible here; before Linux 6.15, the kernel reports only when it ended, not how.
/// </summary>
internal sealed unsafe partial class ContainerExitWatcher(int handle, ProcessIdentity process) : IDisposable
{
    // See linux/pidfd.h.
    private const nuint PidfdGetInfo = 0xC040FF0B;
    private const int InformationSize = 64;
    private const int ExitStatusOffset = 60;
    private const ulong PidfdInfoExit = 8;

    /// <summary>How long the engine may take to reap the process.</summary>
    private const int ReapTimeoutMilliseconds = 1000;

    /// <summary>The process.</summary>
    internal ProcessIdentity Process => process;

    /// <summary>Opens the main process of a container.</summary>
    /// <returns><see langword="null"/> when it is not visible here or has ended.</returns>
    internal static ContainerExitWatcher? TryOpen(int pid, string containerId)
    {
        if (!HostPlatform.IsLinux || pid <= 0 || ProcessHandle.Open(pid) is not (>= 0 and var handle))
        {
            return null;
        }

        // Checked after opening, so that a pid of another machine or of a later process is noticed.
        if (BelongsTo(pid, containerId) && ProcStat.TryRead(pid, out var stat))
        {
            return new ContainerExitWatcher(handle, new ProcessIdentity(pid, stat.StartTicks));
        }

        _ = LibC.Close(handle);
        return null;
    }

    /// <summary>Waits for the end on a thread of its own.</summary>
    /// <returns>The wait status of the process; <see langword="null"/> when the kernel does not report it.</returns>
    [SupportedOSPlatform("linux")]
    internal Task<int?> WaitAsync() => Task.Factory.StartNew(Wait, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Reads a wait status as wait(2) describes it.</summary>
    internal static ProcessExit Decode(int status, DateTimeOffset exitedAt)
    {
        var signal = status & 0x7F;
        return signal == 0
            ? new ProcessExit((status >> 8) & 0xFF, null, CoreDumped: false, exitedAt)
            : new ProcessExit(null, new ProcessSignal(signal), (status & 0x80) != 0, exitedAt);
    }

    public void Dispose()
    {
        if (HostPlatform.IsLinux)
        {
            _ = LibC.Close(handle);
        }
    }

    [SupportedOSPlatform("linux")]
    private int? Wait()
    {
        var pollDescriptor = new LibC.PollDescriptor { Descriptor = handle, Events = LibC.PollIn };
        while (LibC.Poll(&pollDescriptor, 1, -1) < 0 && Marshal.GetLastPInvokeError() == LibC.Eintr)
        {
        }

        var information = stackalloc byte[InformationSize];
        for (var elapsedMilliseconds = 0; elapsedMilliseconds < ReapTimeoutMilliseconds; elapsedMilliseconds++)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(new Span<byte>(information, sizeof(ulong)), PidfdInfoExit);
            if (Ioctl(handle, PidfdGetInfo, information) != 0)
            {
                return null;
            }

            if ((BinaryPrimitives.ReadUInt64LittleEndian(new ReadOnlySpan<byte>(information, sizeof(ulong))) & PidfdInfoExit) != 0)
            {
                return BinaryPrimitives.ReadInt32LittleEndian(new ReadOnlySpan<byte>(information + ExitStatusOffset, sizeof(int)));
            }

            // The exit is known when the engine has reaped the process, which no event reports.
            _ = LibC.Poll(null, 0, 1);
        }

        return null;
    }

    [SupportedOSPlatform("linux")]
    private static bool BelongsTo(int pid, string containerId)
    {
        Span<byte> text = stackalloc byte[4096];
        var length = ProcFile.Read(pid, "cgroup"u8, text);
        return length > 0 && text[..length].IndexOf(System.Text.Encoding.ASCII.GetBytes(containerId)) >= 0;
    }

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static partial int Ioctl(int descriptor, nuint request, byte* argument);
}
