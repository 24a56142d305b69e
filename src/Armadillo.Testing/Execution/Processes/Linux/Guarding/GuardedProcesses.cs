using System.Collections.Concurrent;
using System.Runtime.Versioning;
using Armadillo.Testing.Diagnostics;

namespace Armadillo.Testing.Processes.Guarding;

/// <summary>The running processes of one guardian by their ids.</summary>
[SupportedOSPlatform("linux")]
internal sealed class GuardedProcesses(TimeProvider time)
{
    private readonly ConcurrentDictionary<int, GuardedProcess> _all = new();

    internal IEnumerable<ProcessIdentity> Identities => _all.Values.Select(process => process.Identity).Where(identity => identity.Pid > 0);

    internal GuardedProcess Add(int id) => _all[id] = new GuardedProcess();

    /// <summary>Forgets a process that was not started.</summary>
    internal void Remove(int id) => _all.TryRemove(id, out _);

    /// <summary>Reports the exit that the guardian has seen.</summary>
    internal void OnExited(Frame frame)
    {
        if (_all.TryRemove(frame.ReadInt32(), out var process))
        {
            process.Exit.TrySetResult(ExitDecoding.FromWait(frame.ReadInt32(), frame.ReadInt32(), time.GetUtcNow()) with
            {
                Resources = new ProcessResources(frame.ReadInt64() * 1024, TimeSpan.FromMicroseconds(frame.ReadInt64())),
            });
        }
    }

    /// <summary>Kills what the guardian has left when it ended, and reports it.</summary>
    /// <param name="marker">What the environment of each process contains.</param>
    /// <param name="sinceTicks">Start time of the guardian.</param>
    internal async Task KillAsync(string marker, long sinceTicks)
    {
        await AbandonedProcesses.KillAsync(marker, [.. Identities], sinceTicks).ConfigureAwait(false);
        foreach (var (_, process) in _all)
        {
            process.Exit.TrySetResult(new ProcessExit(null, ProcessSignal.Kill, CoreDumped: false, time.GetUtcNow()));
        }
    }
}

/// <summary>A process that the guardian has started.</summary>
internal sealed class GuardedProcess
{
    internal TaskCompletionSource<ProcessExit> Exit { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Its pid is 0 until the guardian has started it.</summary>
    internal ProcessIdentity Identity { get; set; }
}
