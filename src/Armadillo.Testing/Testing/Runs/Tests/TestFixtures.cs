using Armadillo.Testing.Adapters;

namespace Armadillo.Testing.Runs;

/// <summary>The running fixtures that are tied to a test when it begins.</summary>
/// <param name="TestClass">The class of the test.</param>
/// <param name="Arguments">What the framework gives to the class, such as its class and collection fixtures.</param>
/// <param name="Declared">The fixtures that the class asks for or declares.</param>
/// <param name="Held">The other fixtures that it can use, such as those of its set-ups and of the run.</param>
internal sealed record TestFixtures(
    Type TestClass, IReadOnlyList<object?> Arguments, IReadOnlyList<ITopologyFixture> Declared, IReadOnlyList<ITopologyFixture> Held)
{
    /// <summary>The fixtures whose saved address the test may use. They are watched and reset, but do not count as declared.</summary>
    public IReadOnlyList<ITopologyFixture> PossiblyUsed { get; init; } = [];

    /// <summary>The set-up of the class; null when the adapter knows none.</summary>
    public SetUpScope? SetUp { get; init; }
}
