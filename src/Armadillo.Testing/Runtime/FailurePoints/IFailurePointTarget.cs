using Armadillo.Testing.Kits;

namespace Armadillo.Testing.FailurePoints;

/// <summary>The process that a set of failure points belongs to.</summary>
internal interface IFailurePointTarget
{
    /// <summary>Name for messages.</summary>
    string Name { get; }

    /// <summary>Identifies the running process; null when none runs.</summary>
    object? CurrentRun { get; }

    bool IsSuspended { get; }

    /// <summary>Says why a point that the process has never passed may be out of reach; empty when nothing is known.</summary>
    string Advice { get; }

    TimeProvider Time { get; }

    /// <exception cref="InvalidOperationException">Other tests use the process, too.</exception>
    void CheckAccess();

    /// <exception cref="InvalidOperationException">The point of an application could not work.</exception>
    void Check(Fail fail);

    /// <summary>Kills the process and waits for its exit, which is expected.</summary>
    Task CrashAsync();

    /// <summary>Adds a line to the timeline.</summary>
    void Note(string text);

    /// <summary>Returns when a wait of the test ends.</summary>
    Deadline GetDeadline(TimeSpan timeout);
}

/// <summary>A caller at a failure point.</summary>
/// <param name="TraceId">The trace that it works for; empty without one.</param>
/// <param name="Group">What stays the same when the point is passed with other data.</param>
/// <param name="Name">Name of the point.</param>
internal sealed record FailurePointHit(string TraceId, string Group, string Name);
