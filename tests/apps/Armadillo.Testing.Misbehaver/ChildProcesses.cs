using System.Diagnostics;

namespace Armadillo.Testing.Misbehaver;

/// <summary>Child processes that are harder to kill than their parent.</summary>
internal static class ChildProcesses
{
    internal static void StartChild()
    {
        using var child = Process.Start("sleep", "1000");
        Output.WriteLine($"child {child.Id}");
    }

    /// <summary>Forks twice into a new session, so that neither parent, process group nor session leads back to this process.</summary>
    internal static void ForkSession()
    {
        using var shell = Process.Start("sh", ["-c", "(setsid sh -c 'echo forked $$; exec sleep 1000' &)"]);
        shell.WaitForExit();
    }
}
