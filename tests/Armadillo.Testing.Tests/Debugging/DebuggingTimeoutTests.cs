using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Tests.Debugging;

/// <summary>Uses timeouts that are too short for a start, and far too short for debugging.</summary>
public sealed class DebuggingTimeoutTests
{
    private static readonly InstanceSpec Slow = Shells.Shell("slow", "sleep 0.5; echo ready; exec sleep 1000") with
    {
        Readiness = Condition.LogLine("ready"),
        StartTimeout = TimeSpan.FromMilliseconds(100),
    };

    [Fact]
    public async Task Timeouts_do_not_apply_while_debugging()
    {
        await using var container = new TestServiceContainer(options => (options.PauseForDebugger, options.RunTimeout) = (DebuggerPause.AfterStart, TimeSpan.FromMilliseconds(1)));

        await using var topology = await container.Starter.StartAsync(Shells.Topology(Slow), created => created.Events.Subscribe(e => Continue(created, e)));
        topology.TestDeadline = Deadline.After(TimeSpan.Zero, TimeProvider.System);

        await topology.WaitAsync(Condition.LogLine("ready"), topology["slow"], TimeSpan.FromMilliseconds(100));
    }

    private static void Continue(Topology topology, LifecycleEvent e)
    {
        if (e is Note { Text: var text } && text.StartsWith("waits for a debugger until ", StringComparison.Ordinal))
        {
            File.Delete(text.Split(' ')[5]);
        }
    }
}
