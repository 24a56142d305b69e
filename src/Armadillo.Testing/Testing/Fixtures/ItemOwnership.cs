using System.ComponentModel;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Instances;
using Armadillo.Testing.Ownership;

namespace Armadillo.Testing.Kits;

/// <summary>For kits: tells what a test creates or changes with the kit's methods from what the code under test leaves behind.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ItemOwnership
{
    /// <summary>Makes an item belong to the calling test. If it is new after the test, it is removed without a report.</summary>
    /// <param name="topology">The topology.</param>
    /// <param name="kind">The kind of the leftover check that lists the item.</param>
    /// <param name="item">The name under which that check lists it.</param>
    public static void AddItemOfTest(this Topology topology, string kind, string item)
    {
        ArgumentNullException.ThrowIfNull(topology);
        var isSetUp = ResourceOwner.Current is { Test: null } || OnceWork.Calling.Any();
        if (!TryAddCallerAsVisitor(topology) && !isSetUp && !topology.Parts.Use.IsShared && topology.Events.CurrentTest is not null)
        {
            topology.Parts.Use.CreatedItems.Enqueue((kind, item));
        }
    }

    /// <summary>
    /// Notes that a client of the kit is about to send a request that may create an item. If the caller is a set-up, or a test that has
    /// only a stored client, the test with exclusive access is not blamed for the item.
    /// </summary>
    /// <param name="topology">The topology.</param>
    public static void NoteWriteOfCaller(this Topology topology)
    {
        ArgumentNullException.ThrowIfNull(topology);
        TryAddCallerAsVisitor(topology);
    }

    /// <summary>
    /// Undoes a change at the end of the calling test if that test shares the servers, and warns that the change can hit other tests.
    /// Does nothing for a test with exclusive access, whose changes the kit's cleanup or reset undoes.
    /// </summary>
    /// <param name="topology">The topology.</param>
    /// <param name="description">The change in words.</param>
    /// <param name="subject">Equal for changes of which one overwrites another. They are undone when the last of their tests ends.</param>
    /// <param name="isActive">Returns false once the change has been undone.</param>
    /// <param name="undoAsync">Undoes the change; <see langword="null"/> if only a reset can, which leads to another warning.</param>
    public static void AddChangeOfTest(
        this Topology topology, string description, string subject, Func<bool> isActive, Func<CancellationToken, Task>? undoAsync)
    {
        ArgumentNullException.ThrowIfNull(topology);
        var test = TestScope.Running;
        if (test?.Leases.All.FirstOrDefault(other => other.Topology == topology) is not { IsShared: true } lease)
        {
            return;
        }

        topology.Parts.Use.SharedChanges.Add(lease, new SharedChange(description, subject, isActive, undoAsync));
        lease.WarnOnce($"{test.TestClass.Name} shares its servers, so its change can hit other tests: {description}. "
            + TestUse.ExclusiveAccessAdvice);
    }

    private static bool TryAddCallerAsVisitor(Topology topology)
    {
        if (LibraryWork.IsCurrent || ResourceOwner.Current is { IsFixture: true })
        {
            return false;
        }

        if (TestScope.Running is { } test)
        {
            return TryAddVisitor(topology, test.Leases, test.Identity.DisplayName);
        }

        var scope = HookBoundary.Get("find the class set-up that is calling", static () => SetUpScope.Current, fallback: null);
        return scope?.TryVisit(topology) is true;
    }

    private static bool TryAddVisitor(Topology topology, TestLeases leases, string test)
    {
        if (!LacksLease())
        {
            return false;
        }

        topology.Parts.Use.Visitors.Add(leases, test, LacksLease);
        return true;

        bool LacksLease() => !leases.HasEnded && !leases.Current.Contains(topology);
    }
}
