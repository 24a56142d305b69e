using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Adapters;

namespace Armadillo.Testing.Inference;

/// <summary>
/// Remembers which fixtures tests have reached by first use. Later tests of the same class or with the same holders get them from the
/// start, because they may use an address that the first test has stored, or an application that it has started.
/// </summary>
internal sealed class FirstUses
{
    private readonly ConditionalWeakTable<object, StrongBox<ImmutableHashSet<ITopologyFixture>>> _fixtures = [];

    public void Add(Type testClass, IEnumerable<object> holders, ITopologyFixture fixture)
    {
        foreach (var user in holders.Append(testClass))
        {
            var box = _fixtures.GetValue(user, static _ => new([]));
            ImmutableInterlocked.Update(ref box.Value!, all => all.Add(fixture));
        }
    }

    public List<ITopologyFixture> Find(Type testClass, IEnumerable<object> holders)
    {
        var found = new List<ITopologyFixture>();
        foreach (var user in holders.Append(testClass))
        {
            if (_fixtures.TryGetValue(user, out var box))
            {
                found.AddRange(box.Value!.Where(fixture => fixture.NeedsLease));
            }
        }

        return found;
    }
}
