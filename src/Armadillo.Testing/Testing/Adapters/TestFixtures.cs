using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Hosts;

namespace Armadillo.Testing.Adapters;

/// <summary>The running fixtures that are tied to a test when it begins.</summary>
/// <param name="TestClass">The class of the test.</param>
/// <param name="Holders">The user's objects that the framework gives to the class, such as its class and collection fixtures.</param>
/// <param name="Declared">The fixtures that the class asks for or declares.</param>
/// <param name="Held">The fixtures that were found in fields, or that earlier tests of the class have used.</param>
internal sealed record TestFixtures(
    Type TestClass, IReadOnlyList<object> Holders, IReadOnlyList<ITopologyFixture> Declared, IReadOnlyList<ITopologyFixture> Held)
{
    /// <summary>Whether an earlier test has used a fixture that no search finds, so that this test may use further ones.</summary>
    public bool ExpectsFirstUse { get; init; }

    /// <summary>The set-up of the class; null when the adapter knows none.</summary>
    public SetUpScope? SetUp { get; init; }

    /// <summary>Finds the applications that the test shares with others.</summary>
    public required HostSearch HostSearch { get; init; }
}

/// <summary>
/// Remembers which fixtures tests have reached by first use. Later tests of the same class or with the same holders get them from the
/// start, because they may use an address that the first test has stored, or an application that it has started.
/// </summary>
internal sealed class FirstUses
{
    private readonly ConditionalWeakTable<object, StrongBox<ImmutableHashSet<ITopologyFixture>>> _fixtures = [];

    public void Add(TestFixtures test, ITopologyFixture fixture)
    {
        foreach (var user in test.Holders.Append(test.TestClass))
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
