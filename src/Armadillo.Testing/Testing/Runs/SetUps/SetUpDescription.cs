using System.ComponentModel;

namespace Armadillo.Testing.Adapters;

/// <summary>What an adapter knows about the code that runs once for a group of tests.</summary>
/// <param name="name">The name of the class or collection, for messages.</param>
/// <param name="type">The test class, or the class that defines the group.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SetUpDescription(string name, Type type)
{
    /// <summary>Whether it is one test class, and not a group of classes. Default: false.</summary>
    public bool IsClass { get; init; }

    /// <summary>Whether all tests of the run belong to it, so that what it writes is for all of them. Default: false.</summary>
    public bool IsWholeRun { get; init; }

    /// <summary>The types that the framework creates once for the group, such as class fixtures. Default: none.</summary>
    public IReadOnlyList<Type> FixtureTypes { get; init; } = [];

    /// <summary>Identifies the methods that the framework calls before the tests of the group. Default: none.</summary>
    public IReadOnlyList<string> Methods { get; init; } = [];

    /// <summary>For a <see cref="SetUpTree"/>: after how many test methods or classes the teardown begins.</summary>
    public int ChildCount { get; init; }

    internal string Name => name;

    internal Type Type => type;

    /// <summary>The fixture types with code of the user. A topology fixture does nothing before the first test.</summary>
    internal IEnumerable<Type> HolderTypes => FixtureTypes.Where(fixture => !fixture.IsAssignableTo(typeof(ITopologyFixture)));

    /// <summary>Whether code of the user runs before or after the tests.</summary>
    internal bool HasCode => Methods.Count > 0 || HolderTypes.Any();
}
