namespace Armadillo.Testing.Time;

/// <summary>Computes until when the steps of one topology may take.</summary>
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
