namespace Armadillo.Testing.TestBeds;

internal enum MemberPhase
{
    Starting,
    Running,
    Stopping,
}

/// <summary>What <see cref="PoolScheduler"/> remembers about one member.</summary>
internal sealed class MemberState(IPoolMember member, TimeSpan startTime)
{
    /// <summary>Describes all fixtures that have used the member, because their data stays.</summary>
    private readonly List<IPoolMember> _served = [];
    private readonly List<PoolRequest> _requests = [];

    public IPoolMember Member => member;

    /// <summary>The equal members beside which the pool has grown; empty unless the member is a copy.</summary>
    public required IReadOnlyList<IPoolMember> Originals { get; init; }

    public MemberPhase Phase { get; set; }

    /// <summary>The requests that use the member, or wait for its start.</summary>
    public IReadOnlyList<PoolRequest> Requests => _requests;

    public IEnumerable<RequestingClass> Classes => _requests.Select(request => request.Class).OfType<RequestingClass>();

    public bool IsIdle => Phase == MemberPhase.Running && _requests.Count == 0;

    public TimeSpan LastRelease { get; private set; }

    /// <summary>How long the start and the preparation took; null until they have ended.</summary>
    public TimeSpan? StartDuration { get; private set; }

    public bool IsPrepared => StartDuration is not null;

    /// <summary>How long classes have waited for the member since the pool last grew.</summary>
    public TimeSpan WaitedTime { get; set; }

    /// <summary>Why a copy has failed to start; null when none has.</summary>
    public string? CopyFailure { get; set; }

    public void Add(PoolRequest request)
    {
        _requests.Add(request);
        _served.Add(request.NewMember);
    }

    public void Remove(PoolRequest request, TimeSpan now)
    {
        _requests.Remove(request);
        LastRelease = now;
    }

    public void NotePrepared(TimeSpan now) => StartDuration ??= now - startTime;

    public bool IsUsedBy(RequestingClass testClass) =>
        Classes.Contains(testClass) || (Phase == MemberPhase.Running && member.IsUsedBy(testClass));

    /// <summary>Returns whether the member could serve a request, or takes up one of the places that the request may use.</summary>
    public bool CountsFor(PoolRequest request)
    {
        if (member.IsExclusive != request.NewMember.IsExclusive || (Phase == MemberPhase.Running && member.HasClassData))
        {
            return false;
        }

        // An exclusive member keeps its ports and its memory until its stop has ended.
        var keepsPlace = member.IsExclusive && !IsIdle;
        var isUsable = Phase == MemberPhase.Starting || (Phase == MemberPhase.Running && !member.IsUnusable);
        return (keepsPlace || isUsable) && _served.TrueForAll(request.NewMember.IsEqualTo);
    }
}
