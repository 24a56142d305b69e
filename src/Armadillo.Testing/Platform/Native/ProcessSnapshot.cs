using System.Globalization;
using System.Runtime.Versioning;

namespace Armadillo.Testing.Native;

/// <summary>The process table at one moment.</summary>
[SupportedOSPlatform("linux")]
internal sealed class ProcessSnapshot(List<ProcStat> all)
{
    internal List<ProcStat> All => all;

    internal static ProcessSnapshot Take()
    {
        // The newest processes are read first. On a busy machine, a script's short commands would end before their turn.
        var all = new List<ProcStat>();
        foreach (var directory in Enumerable.Reverse(Directory.GetDirectories("/proc")))
        {
            if (int.TryParse(directory.AsSpan("/proc/".Length), NumberStyles.None, CultureInfo.InvariantCulture, out var pid)
                && ProcStat.TryRead(pid, out var stat))
            {
                all.Add(stat);
            }
        }

        all.Reverse();
        return new ProcessSnapshot(all);
    }

    /// <summary>All processes below the given one, by parent pid.</summary>
    internal List<ProcStat> GetDescendants(int root) => AddDescendants([root], all);

    /// <summary>Adds all <paramref name="candidates"/> that descend from <paramref name="roots"/> to the roots, and returns them.</summary>
    internal static List<ProcStat> AddDescendants(HashSet<int> roots, List<ProcStat> candidates)
    {
        var found = new List<ProcStat>();
        bool grown;
        do
        {
            grown = false;
            foreach (var candidate in candidates)
            {
                if (roots.Contains(candidate.ParentPid) && roots.Add(candidate.Pid))
                {
                    found.Add(candidate);
                    grown = true;
                }
            }
        }
        while (grown);
        return found;
    }
}
