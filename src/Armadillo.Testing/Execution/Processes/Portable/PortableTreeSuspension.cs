using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.Versioning;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Processes;

/// <summary>Does what <see cref="ProcessTreeSuspension"/> does, with the output of <c>ps</c>. Without that, it does nothing.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class PortableTreeSuspension(int root)
{
    private readonly ConcurrentStack<int> _suspended = [];

    /// <summary>Suspends one generation after another, below a root that is suspended already.</summary>
    public async Task SuspendAsync(CancellationToken cancellationToken)
    {
        List<int> parents = [root];
        while (parents.Count > 0)
        {
            var children = await ListChildrenAsync(cancellationToken).ConfigureAwait(false);
            parents = [.. parents.SelectMany(parent => children[parent])];
            parents.FindAll(pid => Posix.Kill(pid, HostPlatform.StopSignal) == 0).ForEach(_suspended.Push);
        }
    }

    /// <summary>Resumes what was suspended, children first.</summary>
    public void Resume()
    {
        while (_suspended.TryPop(out var pid))
        {
            _ = Posix.Kill(pid, HostPlatform.ContinueSignal);
        }
    }

    /// <returns>The PIDs of all processes, by that of their parent.</returns>
    private static async Task<ILookup<int, int>> ListChildrenAsync(CancellationToken cancellationToken)
    {
        using var ps = SearchPath.Find("ps") is { } executable
            ? Process.Start(new ProcessStartInfo(executable, ["-A", "-o", "ppid=", "-o", "pid="]) { RedirectStandardOutput = true })
            : null;
        var output = ps is null ? "" : await ps.StandardOutput.ReadToEndAsync(cancellationToken).ConfigureAwait(false);
        return output.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries)
            .Select(number => int.Parse(number, CultureInfo.InvariantCulture))
            .Chunk(2)
            .ToLookup(pair => pair[0], pair => pair[1]);
    }
}
