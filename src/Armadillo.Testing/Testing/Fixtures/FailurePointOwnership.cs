using System.ComponentModel;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Events;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Native;
using Armadillo.Testing.Runs;

namespace Armadillo.Testing.Kits;

/// <summary>For kits: decides from the calling code to which tests a failure point belongs.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class FailurePointOwnership
{
    /// <summary>Makes a point hold for each test of the fixture or the class whose set-up is calling.</summary>
    /// <param name="topology">The topology on which the point has just been set.</param>
    /// <param name="point">Turns the point on and off.</param>
    /// <returns>False when the caller is a test, or may be one. The kit then clears the point after that test.</returns>
    public static bool TryHold(this Topology topology, IHeldFailurePoint point)
    {
        ArgumentNullException.ThrowIfNull(topology);
        ArgumentNullException.ThrowIfNull(point);
        topology.Parts.Use.OnFailurePointSet?.Invoke();
        if (!IsOutsideOfTests(topology, out var setUp) || setUp is { Phase: not SetUpPhase.SettingUp })
        {
            return false;
        }

        topology.Parts.HeldFailurePoints.Add(point, setUp);
        setUp?.NoteFailurePoint(topology);
        return true;
    }

    /// <summary>
    /// Ends a point that is being cleared by the set-up that has set it. One that a test clears is set again for the next test.
    /// </summary>
    /// <param name="topology">The topology of the point.</param>
    /// <param name="point">What <see cref="TryHold"/> was given.</param>
    public static void ReleaseIfOwner(this Topology topology, IHeldFailurePoint point)
    {
        ArgumentNullException.ThrowIfNull(topology);
        if (IsOutsideOfTests(topology, out var setUp))
        {
            topology.Parts.HeldFailurePoints.Remove(point, setUp);
        }
    }

    /// <summary>
    /// Ends a point whose own handle is being cleared. That of a class ends whoever does it. That of a fixture, which other classes may
    /// rely on, ends only as with <see cref="ReleaseIfOwner"/>.
    /// </summary>
    /// <param name="topology">The topology of the point.</param>
    /// <param name="point">What <see cref="TryHold"/> was given.</param>
    public static void ReleaseByHandle(this Topology topology, IHeldFailurePoint point)
    {
        topology.ReleaseIfOwner(point);
        topology.Parts.HeldFailurePoints.RemoveFromSetUp(point);
    }

    /// <summary>Lets the points at the requests to a fixture's servers follow the same rules.</summary>
    internal static void ApplyToRequestPoints(Topology topology) => topology.Parts.Host.RequestPoints.Owners = new Owners(topology);

    /// <summary>Warns, once for a topology, if no adapter clears the point that the caller sets.</summary>
    internal static void WarnIfNothingClears(Topology topology)
    {
        if (ResourceOwner.Current is { IsFixture: true } || AssemblyRun.Current is not null || topology.Events.CurrentTest is not null)
        {
            return;
        }

        topology.Parts.Use.OnFailurePointSet = null;
        if (AssemblyAttributeCheck.DescribeLastingFailurePoint() is { } warning)
        {
            topology.Events.Append(new Note(warning) { IsWarning = true });
            ConsoleLine.WriteAlways($"[{topology.Name}] warning: {warning}");
        }
    }

    /// <param name="topology">The topology.</param>
    /// <param name="setUp">The set-up that is calling; null for code that serves all tests of the fixture.</param>
    private static bool IsOutsideOfTests(Topology topology, out SetUp? setUp)
    {
        setUp = null;
        if (ResourceOwner.Current is { IsFixture: true })
        {
            return true;
        }

        if (ResourceOwner.Current is { Test: not null })
        {
            return false;
        }

        if (SetUpScope.Current is { } scope)
        {
            setUp = scope.IsWholeRun ? null : scope.SetUp;
            return scope.SetUp.IsRunningCode;
        }

        // Without an adapter, nothing tells a test from other code.
        return AssemblyRun.Current is { TestCount: 0 } && topology.Events.CurrentTest is null;
    }

    private sealed class Owners(Topology topology) : IFailurePointOwners
    {
        public bool TryHold(IHeldFailurePoint point) => topology.TryHold(point);

        public bool TryRelease(IHeldFailurePoint point)
        {
            topology.ReleaseByHandle(point);
            return !topology.Parts.HeldFailurePoints.Contains(point);
        }
    }
}
