namespace Armadillo.Testing.TestBeds;

/// <summary>One topology of a <see cref="Pool{TMember}"/>. Only the pool changes it, under its lock.</summary>
internal abstract class PoolMember
{
    /// <summary>One entry for each holder; null for a holder that serves no particular class.</summary>
    public List<PoolClaim?> Holders { get; } = [];

    public IEnumerable<PoolClaim> Claims => Holders.OfType<PoolClaim>();

    public Task StartTask { get; protected init; } = Task.CompletedTask;

    public long StartTimestamp { get; set; }

    /// <summary>How long it took to become ready for tests; null until then.</summary>
    public TimeSpan? Cost { get; set; }

    /// <summary>How long classes have waited for it since its pool last grew.</summary>
    public TimeSpan WaitedTime { get; set; }

    /// <summary>How many classes are waiting for it, or for an equal one.</summary>
    public int WaiterCount { get; set; }

    /// <summary>Why an equal topology has failed to start beside it; null when none has.</summary>
    public string? GrowthFailure { get; set; }

    /// <summary>Available once <see cref="StartTask"/> has succeeded.</summary>
    public abstract TestBed TestBed { get; }

    public virtual bool IsUnusable => StartTask.IsCompletedSuccessfully ? TestBed.UnusableReason is not null : StartTask.IsCompleted;
}

/// <summary>What a fixture asks of a pool.</summary>
/// <param name="Fits">Returns whether a member is equal to what <paramref name="Start"/> would create.</param>
/// <param name="Start">Begins to start another member. Its argument says whether an equal one exists.</param>
/// <param name="Claim">Null for a fixture that never waits, and for which the pool does not grow while it can share.</param>
internal sealed record PoolRequest<TMember>(Predicate<TMember> Fits, Func<bool, TMember> Start, PoolClaim? Claim)
{
    /// <summary>Whether it must be the only holder, because an application uses the servers between the tests too.</summary>
    public bool IsExclusive { get; init; }

    /// <summary>False when holders stop their members at the end, so that waiting saves no start.</summary>
    public bool MayBeHandedOver { get; init; } = true;
}
