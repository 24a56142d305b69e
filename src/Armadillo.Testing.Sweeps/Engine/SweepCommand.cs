namespace Armadillo.Testing.Sweeps;

/// <summary>Something that a scheduler wants done.</summary>
internal abstract record SweepCommand
{
    /// <summary>Holds the request or the response that has just arrived.</summary>
    public sealed record Hold(int Id) : SweepCommand;

    /// <summary>Lets a held request, or else its held response, pass.</summary>
    public sealed record Release(int Id) : SweepCommand;

    /// <summary>Lets the server run a held request, but not commit it until it is released.</summary>
    public sealed record ReleaseUncommitted(int Id) : SweepCommand;

    /// <summary>Stops forwarding on the connection of a request at once, so that the speed of the next command does not matter.</summary>
    public sealed record FreezeConnection(int Id) : SweepCommand;

    /// <summary>Does the same for all connections of the application, including those that it opens later.</summary>
    public sealed record FreezeApplication : SweepCommand;

    /// <summary>Resets the frozen connections.</summary>
    public sealed record BreakFrozen : SweepCommand;

    /// <summary>Replaces the timer.</summary>
    public sealed record SetTimer(int Number, TimeSpan Delay) : SweepCommand;

    /// <summary>Makes the report show a request, even if it was never delivered or looks like a poll.</summary>
    public sealed record Show(int Id) : SweepCommand;

    /// <summary>Makes the report say what the sweep has done to the application.</summary>
    public sealed record ShowFailure(string Text) : SweepCommand;

    public sealed record StartAction(int Index) : SweepCommand;

    /// <summary>Asks the server whether a request waits for a lock, until it does or has its response.</summary>
    public sealed record WatchLock(int Id) : SweepCommand;

    /// <summary>Measures the CPU time of the application until it is still.</summary>
    public sealed record WatchApplication : SweepCommand;

    /// <summary>Kills the application and restarts it.</summary>
    public sealed record Kill : SweepCommand;

    /// <summary>Hands the run back for a check of the invariant. The scheduler still gets events.</summary>
    public sealed record Finish : SweepCommand;
}
