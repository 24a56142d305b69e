using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes.Guarding;

namespace Armadillo.Testing.Guardian;

/// <summary>
/// The processes that the host asked for. One lock serializes launching, reaping and signaling: as long as it is held, a
/// pid of the table is not reaped, so it cannot be reused and a signal cannot reach another process.
/// </summary>
internal sealed unsafe class ServerTable(HostChannel channel)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<int, int> _serverByPid = [];
    private readonly Dictionary<int, int> _pidByServer = [];

    /// <summary>Number of servers that run.</summary>
    internal int Count
    {
        get
        {
            lock (_lock)
            {
                return _serverByPid.Count;
            }
        }
    }

    /// <summary>Set whenever there may be a child to wait for.</summary>
    internal AutoResetEvent Launched { get; } = new(false);

    internal void Launch(Frame frame)
    {
        var serverId = frame.ReadInt32();
        lock (_lock)
        {
            var error = Spawner.Spawn(frame, out var pid);
            long startTicks = 0;
            if (error == 0)
            {
                // Even if it has ended already: it stays in the process table until it is reaped under this lock.
                _ = ProcStat.TryRead(pid, out var stat);
                startTicks = stat.StartTicks;
                _serverByPid[pid] = serverId;
                _pidByServer[serverId] = pid;
            }

            // Sent under the lock, hence always before the exit of the same process.
            channel.Send(new FrameWriter(FrameKind.Launched).Write(serverId).Write(error).Write(pid).Write(startTicks));
        }

        Launched.Set();
    }

    internal int Signal(int serverId, int signal)
    {
        lock (_lock)
        {
            if (!_pidByServer.TryGetValue(serverId, out var pid))
            {
                return LibC.Esrch;
            }

            // A zombie accepts signals without an effect; for the host it has exited.
            return ProcStat.TryRead(pid, out var stat) && !stat.IsAlive ? LibC.Esrch
                : Posix.Kill(pid, signal) == 0 ? 0
                : Marshal.GetLastPInvokeError();
        }
    }

    /// <summary>
    /// Proves that a server has exited and left nothing: the guardian would have adopted what it left, but has only the other servers as
    /// children. False also where the kernel does not list the children.
    /// </summary>
    internal bool HasLeftNothing(int serverId)
    {
        // The kernel's list can miss a child only while another one is reaped (proc_tid_children(5)), which this lock prevents.
        lock (_lock)
        {
            return !_pidByServer.ContainsKey(serverId) && ReadChildren() is { } children && children.SetEquals(_serverByPid.Keys);
        }
    }

    /// <summary>Kills a child of ours, server or adopted orphan, unless it has been reaped since it was seen.</summary>
    internal void Kill(ProcStat process)
    {
        lock (_lock)
        {
            _ = ProcessHandle.Signal(process.Pid, process.StartTicks, LibC.SigKill);
        }
    }

    /// <summary>Reaps one child that is known to have ended, and reports its exit.</summary>
    internal void Reap(int pid)
    {
        lock (_lock)
        {
            LibC.SignalInfo info = default;
            if (LibC.WaitId(LibC.WaitSpecificChild, pid, &info, LibC.WaitExited | LibC.WaitNoHang | LibC.WaitNoReap) != 0 || info.Pid != pid)
            {
                return;
            }

            // waitid says exactly how it ended, wait4 what it used.
            LibC.ResourceUsage usage = default;
            int status;
            _ = LibC.Wait(pid, &status, LibC.WaitNoHang, &usage);

            if (_serverByPid.Remove(pid, out var serverId))
            {
                _ = _pidByServer.Remove(serverId);
                channel.Send(new FrameWriter(FrameKind.Exited).Write(serverId).Write(info.Code).Write(info.Status)
                    .Write(usage.PeakMemory).Write(usage.ProcessorMicroseconds));
            }
        }
    }

    /// <summary>Reads the children of the main thread, which launches the servers, and to which the kernel gives the orphans.</summary>
    private static HashSet<int>? ReadChildren()
    {
        Span<byte> buffer = stackalloc byte[8192];
        var pid = Environment.ProcessId;
        var length = ProcFile.Read(pid, Encoding.ASCII.GetBytes($"task/{pid}/children"), buffer);
        if (length < 0 || length == buffer.Length)
        {
            return null;
        }

        var children = new HashSet<int>();
        foreach (var child in Encoding.ASCII.GetString(buffer[..length]).Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            _ = children.Add(int.Parse(child, CultureInfo.InvariantCulture));
        }

        return children;
    }
}
