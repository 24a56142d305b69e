namespace Armadillo.Testing.TestBeds;

/// <summary>An input of <see cref="PoolScheduler"/>.</summary>
internal abstract record PoolEvent
{
    public sealed record Requested(PoolRequest Request) : PoolEvent;

    /// <summary>A fixture has stopped waiting, or no longer uses its member.</summary>
    /// <param name="Request">The request of the fixture.</param>
    /// <param name="MustStop">Whether no later fixture may get the member.</param>
    public sealed record Released(PoolRequest Request, bool MustStop) : PoolEvent;

    /// <summary>The servers of a member are running.</summary>
    public sealed record Started(IPoolMember Member) : PoolEvent;

    public sealed record StartFailed(IPoolMember Member, Exception Error) : PoolEvent;

    /// <summary>A member has its data. The pool grows only afterwards, so that later starts find the caches filled.</summary>
    public sealed record Prepared(IPoolMember Member) : PoolEvent;

    public sealed record Stopped(IPoolMember Member) : PoolEvent;

    public sealed record TimePassed : PoolEvent;

    /// <summary>A start needs the memory of an idle member.</summary>
    public sealed record MemoryNeeded(Predicate<IPoolMember> MayStop) : PoolEvent;

    /// <summary>The run no longer needs the selected members. An exclusive member keeps running until its release.</summary>
    public sealed record RunEnded(Predicate<IPoolMember> Selects) : PoolEvent;
}
