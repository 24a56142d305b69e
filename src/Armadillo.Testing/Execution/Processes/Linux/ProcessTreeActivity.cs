using System.Runtime.Versioning;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Processes;

/// <summary>What a process and its descendants do. Launchers such as scripts, npm and pyenv sleep while their children work.</summary>
/// <param name="ProcessorTime">CPU time of all of them, including those that have exited.</param>
/// <param name="IsWorking">Whether a thread of one of them is running, or waits for a CPU or the disk.</param>
internal sealed record ProcessTreeActivity(TimeSpan ProcessorTime, bool IsWorking)
{
    [SupportedOSPlatform("linux")]
    public static ProcessTreeActivity Read(int root)
    {
        // The process table is not read at one moment: a child may exit and wake its parent, whose state has been read already, or a
        // parent may start a child and fall asleep. The second pass finds the process that has taken over.
        var first = ReadOnce(root);
        return first.IsWorking ? first : ReadOnce(root);
    }

    [SupportedOSPlatform("linux")]
    private static ProcessTreeActivity ReadOnce(int root)
    {
        var snapshot = ProcessSnapshot.Take();
        List<ProcStat> tree = [.. snapshot.All.Where(process => process.Pid == root), .. snapshot.GetDescendants(root)];
        return new ProcessTreeActivity(
            TimeSpan.FromTicks(tree.Sum(process => process.ProcessorTime.Ticks)),
            tree.Exists(process => process.State is 'R' or 'D' || ThreadStates.IsWorking(process.Pid)));
    }
}
