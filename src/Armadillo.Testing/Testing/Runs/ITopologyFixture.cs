using System.ComponentModel;
using Armadillo.Testing.Runs;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Adapters;

/// <summary>A fixture that runs a topology, as the adapters of test frameworks see it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ITopologyFixture
{
    /// <summary>Whether its topology is running.</summary>
    bool IsRunning => TestBed is not null;

    internal TestBed? TestBed { get; }

    /// <summary>The topology, which is started and tied to the calling test if necessary.</summary>
    internal Topology Topology { get; }

    /// <summary>The run that it belongs to; null without an adapter.</summary>
    internal AssemblyRun? AssemblyRun { get; }

    /// <summary>Whether a test that uses the running fixture without having asked for it must have the topology to itself.</summary>
    internal bool NeedsLease { get; }

    /// <summary>Whether the fixture runs an application in the test process, which uses the servers between the tests too.</summary>
    internal bool HasApplication => TestClasses.HasApplication(GetType());

    internal FixtureOwners Owners { get; }

    /// <summary>Runs work unless the topology has had it, and gives the calling set-up its data.</summary>
    /// <returns>What the work has returned.</returns>
    internal Task<object?> RunOnceAsync(OnceCall call);

    /// <summary>Returns whether the code of a scope has created it, and no equal fixture shares its servers.</summary>
    internal bool IsPrivateTo(SetUpScope scope);

    /// <summary>Starts the topology. A second call returns the task of the first.</summary>
    Task StartAsync();

    /// <summary>Stops the topology. Does nothing when it was never started.</summary>
    Task StopAsync();

    /// <summary>Starts the topology of a fixture that serves the whole assembly.</summary>
    internal Task StartForAssemblyAsync();

    /// <summary>Starts the topology for code that holds the fixture itself; see <c>TopologyFixture.StartAsync</c>.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    Task StartForCallerAsync(CancellationToken cancellationToken);

    /// <summary>Notes that a test is about to get a lease on the topology.</summary>
    internal void OnLeased(bool isShared);

    /// <summary>Stops the fixture if it is still starting.</summary>
    internal Task CancelStartAsync();

    /// <summary>Returns the servers to their baseline for a sweep, or shared data to what the sweep has found.</summary>
    internal Task ResetAsync(CancellationToken cancellationToken);

    /// <summary>Returns a fixture with the same fields, which has not been started.</summary>
    internal ITopologyFixture CopyUnstarted();

    /// <summary>Returns what a test class may get from the fixture besides the services of its container; null when there is nothing of this type.</summary>
    internal object? FindConstructorArgument(Type type);
}
