using Armadillo.Testing.Adapters;
using Armadillo.Testing.Baselines;

namespace Armadillo.Testing.Ownership;

/// <summary>
/// Follows one set-up, and may declare fixtures and <see cref="SharedWork"/> for it. This class declares nothing. The members are in the
/// order of their first calls.
/// </summary>
internal class SetUpObserver
{
    /// <summary>Waits until the set-up may ask for servers.</summary>
    /// <param name="canBeFirst">Whether other classes may wait for this one, until <see cref="LetOthersBegin"/>.</param>
    public virtual Task WaitForTurnAsync(bool canBeFirst) => Task.CompletedTask;

    /// <summary>Returns further fixtures whose addresses the code may know.</summary>
    public virtual IEnumerable<ITopologyFixture> FindKnownFixtures() => [];

    /// <summary>Called on the thread of the code that asks for an address.</summary>
    public virtual Task OnAddressReadAsync() => Task.CompletedTask;

    /// <summary>Called when servers are at a baseline, and the code is about to go on.</summary>
    public virtual Task OnWatchingAsync(SetUpLease lease, TopologyBaseline baseline) => Task.CompletedTask;

    public virtual void OnOpened(bool isBeforeCode)
    {
    }

    public virtual void LetOthersBegin()
    {
    }

    /// <summary>Looks for the changes that are about to be saved.</summary>
    public virtual Task<List<ServerChange>> FindChangesAsync(SetUpLease lease, ChangeWatch watch) =>
        watch.FindChangesAsync(CancellationToken.None);

    /// <summary>Called when the code before the tests has returned.</summary>
    public virtual void OnCodeEnded()
    {
    }

    /// <summary>Called when all that this code has written is saved.</summary>
    public virtual void OnSaved()
    {
    }

    /// <summary>Called before the first test, possibly more than once.</summary>
    /// <param name="testClass">The class.</param>
    /// <param name="sharedArguments">The constructor arguments that other classes may get, too.</param>
    public virtual void OnTestsBeginning(Type testClass, IReadOnlyList<object?> sharedArguments)
    {
    }

    /// <summary>Returns further fixtures that each test must have from its start.</summary>
    public virtual IEnumerable<ITopologyFixture> FindFixturesOfTests() => [];

    /// <summary>Called after the teardown, or after a set-up that has failed, while it still has its servers.</summary>
    public virtual Task OnEndingAsync() => Task.CompletedTask;

    public virtual void OnEnded()
    {
    }
}
