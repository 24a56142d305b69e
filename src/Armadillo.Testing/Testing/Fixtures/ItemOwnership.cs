using System.ComponentModel;
using Armadillo.Testing.Ownership;

namespace Armadillo.Testing.Kits;

/// <summary>For kits: tells what a test creates with the kit's methods from what the code under test leaves behind.</summary>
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
        if (!isSetUp && !topology.Parts.Use.IsShared && topology.Events.CurrentTest is not null)
        {
            topology.Parts.Use.CreatedItems.Enqueue((kind, item));
        }
    }
}
