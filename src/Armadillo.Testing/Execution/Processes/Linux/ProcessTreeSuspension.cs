using System.Runtime.Versioning;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Processes;

/// <summary>Suspends and resumes the descendants of a server, which do the work in servers such as PostgreSQL and nginx.</summary>
[SupportedOSPlatform("linux")]
internal sealed class ProcessTreeSuspension(int root, Task exited)
{
    private readonly List<ProcStat> _suspended = [];

    /// <summary>
    /// Suspends one generation after another, below a root that is suspended already. A suspended parent neither forks nor reaps, so no
    /// process is missed, and no PID is reused before the signal arrives.
    /// </summary>
    public async Task SuspendAsync(CancellationToken cancellationToken)
    {
        HashSet<int> parents = [root];
        while (ProcessSnapshot.Take().All.FindAll(process => process.IsAlive && parents.Contains(process.ParentPid)) is [_, ..] children)
        {
            var signalled = children.FindAll(child => Posix.Kill(child.Pid, HostPlatform.StopSignal) == 0);
            _suspended.AddRange(signalled);
            foreach (var child in signalled)
            {
                await ThreadStates.WaitAsync(child.Pid, stopped: true, exited, cancellationToken).ConfigureAwait(false);
            }

            parents = [.. children.Select(child => child.Pid)];
        }
    }

    /// <summary>Resumes what was suspended, children first.</summary>
    public void Resume()
    {
        foreach (var process in Enumerable.Reverse(_suspended).Where(process => ProcStat.IsRunning(process.Pid, process.StartTicks)))
        {
            _ = Posix.Kill(process.Pid, HostPlatform.ContinueSignal);
        }

        _suspended.Clear();
    }
}
