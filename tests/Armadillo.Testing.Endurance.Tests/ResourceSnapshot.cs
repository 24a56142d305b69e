namespace Armadillo.Testing.Endurance.Tests;

/// <summary>The resources that this process and its guardian hold.</summary>
internal sealed record ResourceSnapshot(
    int Descriptors, int Threads, int Zombies, long Timers, int Directories, long ManagedBytes, int GuardianDescriptors, int GuardianThreads)
{
    public static ResourceSnapshot Take(string root)
    {
        for (var round = 0; round < 3; round++)
        {
            GC.Collect();
            GC.WaitForPendingFinalizers();
        }

        var guardians = ProcessEntry.GetGuardians(Environment.ProcessId).Select(process => process.Pid).ToList();
        var owners = guardians.Append(Environment.ProcessId).ToHashSet();
        return new ResourceSnapshot(
            CountEntries(Environment.ProcessId, "fd"),
            CountThreadsOutsidePool(),
            ProcessEntry.GetAll().Count(process => process.State == 'Z' && owners.Contains(process.Parent)),
            Timer.ActiveCount,
            Directory.GetFileSystemEntries(root).Length,
            GC.GetGCMemoryInfo(GCKind.FullBlocking) is var heap ? heap.HeapSizeBytes - heap.FragmentedBytes : 0,
            guardians.Sum(pid => CountEntries(pid, "fd")),
            guardians.Sum(pid => CountEntries(pid, "task")));
    }

    /// <summary>The thread pool adds workers when the machine is busy, and keeps them for a while.</summary>
    private static int CountThreadsOutsidePool() => CountEntries(Environment.ProcessId, "task") - ThreadPool.ThreadCount;

    private static int CountEntries(int pid, string folder) => Directory.GetFileSystemEntries($"/proc/{pid}/{folder}").Length;
}
