namespace Armadillo.Testing.TestBeds;

/// <summary>The request of one fixture for a member of the pool. The request lasts until the fixture releases that member.</summary>
/// <param name="newMember">The member to start if no running member will do.</param>
/// <param name="testClass">The class that the fixture serves. A request without a class never waits, and shares whenever it can.</param>
internal sealed class PoolRequest(IPoolMember newMember, RequestingClass? testClass)
{
    public IPoolMember NewMember => newMember;

    public RequestingClass? Class => testClass;

    /// <summary>Whether other classes are expected to release running members. Otherwise a wait saves no start.</summary>
    public bool ExpectsHandover { get; init; } = true;
}
