using Armadillo.Testing.Hints;

namespace Armadillo.Testing.TestBeds;

/// <summary>A decision of <see cref="PoolScheduler"/>, which <see cref="Pool"/> carries out.</summary>
internal abstract record PoolCommand
{
    /// <summary>Starts the new member of a request.</summary>
    /// <param name="Request">The request.</param>
    /// <param name="IsCopy">Whether the pool grows beside an equal member.</param>
    /// <param name="StopFirst">The idle members to stop before the start.</param>
    public sealed record Start(PoolRequest Request, bool IsCopy, IReadOnlyList<IPoolMember> StopFirst) : PoolCommand;

    /// <summary>Stops a member, or cancels its start.</summary>
    public sealed record Stop(IPoolMember Member) : PoolCommand;

    /// <summary>Gives a running member to a request.</summary>
    public sealed record Assign(PoolRequest Request, IPoolMember Member) : PoolCommand;

    /// <summary>Ends a request whose copy has failed to start. A new request will take turns on a running member.</summary>
    public sealed record Retry(PoolRequest Request) : PoolCommand;

    public sealed record Fail(PoolRequest Request, Exception Error) : PoolCommand;

    /// <summary>Records why classes take turns on a member, for the summary of the run.</summary>
    public sealed record NoteTurns(IPoolMember Member, TimeLoss Cause) : PoolCommand;

    public sealed record Warn(string Text) : PoolCommand;

    /// <summary>Asks for <see cref="PoolEvent.TimePassed"/>, unless another event comes first.</summary>
    public sealed record WakeAfter(TimeSpan Delay) : PoolCommand;
}
