using Armadillo.Testing.Hints;
using Armadillo.Testing.Specs;

namespace Armadillo.Testing.TestBeds;

/// <summary>A topology that <see cref="Pool"/> can start, give to one fixture after another, and stop.</summary>
internal abstract class PoolMember : IPoolMember
{
    /// <summary>The test bed, which has a topology once the start has succeeded.</summary>
    public abstract TestBed TestBed { get; }

    public virtual string FixtureName => TestBed.FixtureName;

    public bool IsExclusive { get; init; }

    public virtual bool StartsFixture => false;

    public virtual bool IsUnusable => TestBed.UnusableReason is not null;

    public virtual bool HasClassData => TestBed.HasClassData;

    public bool KeepsTestData => TestBed.SharesData;

    public bool MayHaveHosts => TestBed.Topology.Activity.MayHaveHosts;

    public bool IsLeased => TestBed.Access.IsHeld;

    public long LeaseCount => TestBed.Access.EntryCount;

    public int PoolSize => TestBed.Options.PoolSize;

    public long RequiredMemory => TestBed.RequiredMemory;

    /// <summary>Exclusive members cannot take turns, so each of them gets a topology even on servers that others have started.</summary>
    public string? CopyObstacle => IsExclusive
        ? CopyConflicts.Find(TestBed.Topology.Plan.Spec)
        : TestBed.ProcessWideResult ?? TestBed.FindCopyObstacle();

    public TimeLoss? FindEngineShortage(int startCount) => TestBed.FindEngineShortage(startCount);

    public abstract bool IsEqualTo(IPoolMember other);

    public bool CanBeSharedBy(RequestingClass testClass) => testClass.CanShare(TestBed);

    public bool IsUsedBy(RequestingClass testClass) => testClass.TestBeds.Contains(TestBed);

    public abstract Task StartAsync(bool isCopy, CancellationToken cancellationToken);

    /// <summary>Stops the member. Also called after a failed start, and for a member that was never needed.</summary>
    public abstract Task StopAsync();
}
