using Armadillo.Testing.Hints;

namespace Armadillo.Testing.TestBeds;

/// <summary>The facts about one topology from which <see cref="PoolScheduler"/> decides. Reading a fact has no effect.</summary>
internal interface IPoolMember
{
    string FixtureName { get; }

    /// <summary>Whether the member serves one request at a time, because an application uses the servers between the tests too.</summary>
    bool IsExclusive { get; }

    /// <summary>Whether the start of the member also runs the application and <c>OnStartedAsync</c>.</summary>
    bool StartsFixture { get; }

    /// <summary>Whether no further class may get the member. This fact and the following properties need a started member.</summary>
    bool IsUnusable { get; }

    /// <summary>Whether the member has the data of one class in its only baseline, and so equals no other member.</summary>
    bool HasClassData { get; }

    /// <summary>Whether later classes expect the data that tests have left, so that the idle limit does not apply.</summary>
    bool KeepsTestData { get; }

    /// <summary>Whether an application in the test process may still use the servers.</summary>
    bool MayHaveHosts { get; }

    /// <summary>Whether a test or a set-up has the servers at this moment.</summary>
    bool IsLeased { get; }

    /// <summary>How many leases have begun.</summary>
    long LeaseCount { get; }

    /// <summary>The maximum number of equal members; null for no limit, which only fixtures with an application use.</summary>
    int PoolSize { get; }

    /// <summary>The memory that an equal member would need, in bytes.</summary>
    long RequiredMemory { get; }

    /// <summary>Why no equal member can run at the same time; null when one can.</summary>
    string? CopyObstacle { get; }

    /// <summary>Returns what the container engine lacks for a number of equal members; null when it has enough.</summary>
    TimeLoss? FindEngineShortage(int startCount);

    /// <summary>Returns whether another member can take the place of this member, which has not been started.</summary>
    bool IsEqualTo(IPoolMember other);

    /// <summary>Returns whether the tests of a class can run on the started member beside those of other classes.</summary>
    bool CanBeSharedBy(RequestingClass testClass);

    /// <summary>Returns whether a class was using the started member before making its request.</summary>
    bool IsUsedBy(RequestingClass testClass);
}
