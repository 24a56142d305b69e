using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Time;

/// <summary>Computes until when the steps of one topology may take.</summary>
/// <remarks>
/// <list type="table">
/// <listheader><term>Step</term> <description>Ends at</description></listheader>
/// <item>
/// <term>a wait, or the retries of an agency request</term> <description>the earliest of its own timeout, the start timeout,
/// <c>ArmadilloOptions.RunTimeout</c>, and <c>Topology.TestDeadline</c> if a test sets it and nobody is debugging</description>
/// </item>
/// <item><term>a stop, the cleanup after a test, a single request</term> <description>its own timeout</description></item>
/// <item>
/// <term>a part of a crash report or failure bundle</term> <description>a fixed limit of a few seconds, because others wait for the report;
/// only <c>StackTimeout</c> is multiplied</description>
/// </item>
/// </list>
/// <para>No step loses time while somebody is at a breakpoint; see <see cref="DebuggerClock"/>.</para>
/// </remarks>
/// <param name="time">The clock.</param>
/// <param name="multiplier">Factor for every timeout.</param>
/// <param name="run">End of the test run.</param>
/// <param name="isDebugging">Whether a person may hold up the servers, so that the timeout of a test means nothing.</param>
internal sealed class Deadlines(TimeProvider time, double multiplier, Deadline run, bool isDebugging)
{
    /// <summary>What messages name for a timeout that has no setting of its own.</summary>
    public const string Setting = "scaled by TimeoutMultiplier";

    public TimeProvider Time => time;

    public double Multiplier => multiplier;

    /// <summary>End of the running test.</summary>
    public Deadline Test { get; set; } = Deadline.Never;

    /// <summary>End of the start in progress.</summary>
    public Deadline Start { get; set; } = Deadline.Never;

    /// <summary>Deadline of a step that is part of the start, test and run in progress, and cannot take longer than they do.</summary>
    public Deadline Within(TimeSpan timeout) => After(timeout).LimitTo(run).LimitTo(Start).LimitTo(isDebugging ? Deadline.Never : Test);

    /// <summary>Deadline of a step that must be completed whatever else is over, such as a stop.</summary>
    public Deadline After(TimeSpan timeout) => Deadline.After(Scale(timeout), time);

    /// <summary>Returns how long a timeout is on this machine.</summary>
    public TimeSpan Scale(TimeSpan timeout) => timeout == Timeout.InfiniteTimeSpan ? timeout : timeout * multiplier;
}
