using Armadillo.Testing.Adapters;

namespace Armadillo.Testing.Ownership;

/// <summary>Follows one run, and may declare fixtures and applications for its tests. This class declares nothing.</summary>
internal class RunObserver
{
    public virtual SetUpObserver Observe(SetUp setUp, SetUpDescription description) => new();

    /// <summary>Returns the applications that must start before a test, although nobody has asked for that.</summary>
    public virtual PendingApplications FindApplications(Type testClass, IReadOnlyList<object?> arguments) => PendingApplications.None;

    /// <summary>Adds to the declared fixtures of a test.</summary>
    public virtual TestFixtures Complete(TestFixtures fixtures) => fixtures;

    /// <summary>Notes that a test has used a fixture that it did not have from its start.</summary>
    public virtual void OnFirstUse(TestFixtures test, ITopologyFixture fixture)
    {
    }

    /// <summary>Notes that a fixture which a static initializer has created has given out an address.</summary>
    public virtual void OnStaticFixtureUsed(ITopologyFixture fixture, Type owner)
    {
    }

    public virtual void OnEnded()
    {
    }
}

/// <summary>Applications that the library starts for a test.</summary>
/// <param name="Fixtures">The fixtures of those that have yet to start.</param>
/// <param name="StartAsync">Starts each of them once.</param>
internal sealed record PendingApplications(IReadOnlyList<ITopologyFixture> Fixtures, Func<Task> StartAsync)
{
    public static PendingApplications None { get; } = new([], static () => Task.CompletedTask);
}
