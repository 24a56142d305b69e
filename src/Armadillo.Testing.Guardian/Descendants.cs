using Armadillo.Testing.Native;

namespace Armadillo.Testing.Guardian;

/// <summary>
/// Kills the descendants of the guardian. Orphans are adopted by it, so every process that a server ever started is found by
/// parent pid; session and environment only say to which server it belongs.
/// </summary>
internal static class Descendants
{
    private const int EnvironmentBytes = 256 * 1024;

    /// <summary>Kills everything. Returns how many are still running after the timeout.</summary>
    internal static int KillAll(ServerTable servers, TimeSpan timeout) =>
        KillUntilNone(servers, timeout, () => ProcessSnapshot.Take().GetDescendants(Environment.ProcessId));

    /// <summary>Kills one server and all that belongs to it.</summary>
    internal static int KillTree(ServerTable servers, int serverId, int pid, byte[] environmentMarker, TimeSpan timeout)
    {
        // Some children have a session of their own and overwrite their environment, as those of PostgreSQL do. Only their parent links them to the
        // server, and that link is lost when the server dies. So the server is suspended, its children are recorded, and then it is killed.
        var buffer = new byte[EnvironmentBytes];
        var known = new HashSet<(int Pid, long StartTicks)>();
        if (servers.Signal(serverId, LibC.SigStop) == 0)
        {
            _ = FindTree(ProcessSnapshot.Take(), pid, environmentMarker, buffer, known);
        }

        _ = servers.Signal(serverId, LibC.SigKill);
        return KillUntilNone(servers, timeout, FindRest);

        // Reading the table of all processes takes milliseconds, and most servers leave nothing.
        List<ProcStat> FindRest() =>
            servers.HasLeftNothing(serverId) ? [] : FindTree(ProcessSnapshot.Take(), pid, environmentMarker, buffer, known);
    }

    /// <summary>Finds what belongs to a server, and remembers it in <paramref name="known"/>.</summary>
    private static List<ProcStat> FindTree(
        ProcessSnapshot snapshot, int pid, byte[] environmentMarker, byte[] buffer, HashSet<(int Pid, long StartTicks)> known)
    {
        // The session id is the server's pid, and the kernel does not reuse it while the session has a process.
        var candidates = snapshot.GetDescendants(Environment.ProcessId);
        var tree = candidates.FindAll(process =>
            known.Contains((process.Pid, process.StartTicks)) || process.Session == pid || IsMarked(process, environmentMarker, buffer));
        var roots = new HashSet<int>(tree.Count);
        foreach (var process in tree)
        {
            _ = roots.Add(process.Pid);
        }

        tree.AddRange(ProcessSnapshot.AddDescendants(roots, candidates));
        foreach (var process in tree)
        {
            _ = known.Add((process.Pid, process.StartTicks));
        }

        return tree;
    }

    private static bool IsMarked(ProcStat process, byte[] environmentMarker, byte[] buffer)
    {
        if (!process.IsAlive)
        {
            return false;
        }

        var length = ProcFile.Read(process.Pid, "environ"u8, buffer);
        return length > 0 && buffer.AsSpan(0, length).IndexOf(environmentMarker) >= 0;
    }

    private static int KillUntilNone(ServerTable servers, TimeSpan timeout, Func<List<ProcStat>> find)
    {
        var deadline = Environment.TickCount64 + (long)timeout.TotalMilliseconds;
        var emptyReads = 0;
        for (var pause = 1; ; pause = Math.Min(pause * 2, 16))
        {
            // Again and again: what is killed may have started others since the table was read. Reading the table is not
            // atomic either (a child may start behind the reader, and its parent exit ahead of it), so one empty result proves nothing.
            var running = find().FindAll(process => process.IsAlive);
            foreach (var process in running)
            {
                servers.Kill(process);
            }

            emptyReads = running.Count == 0 ? emptyReads + 1 : 0;
            if (emptyReads == 2 || Environment.TickCount64 >= deadline)
            {
                return running.Count;
            }

            if (emptyReads == 0)
            {
                Pause.For(pause);
            }
        }
    }
}

/// <summary>Waits between two reads of the process table, because there are no events for the children of other processes.</summary>
internal static unsafe class Pause
{
    internal static void For(int milliseconds) => _ = LibC.Poll(null, 0, milliseconds);
}
