using System.ComponentModel;
using Armadillo.Testing.Runs;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Adapters;

/// <summary>Makes a fixture of a class that must have another base class, such as a <c>WebApplicationFactory</c>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IFixtureWrapper : ITopologyFixture
{
    /// <summary>The <c>WrappedFixture</c> that runs its servers.</summary>
    ITopologyFixture Wrapped { get; }

    TestBed? ITopologyFixture.TestBed => Wrapped.TestBed;

    Topology ITopologyFixture.Topology => Wrapped.Topology;

    AssemblyRun? ITopologyFixture.AssemblyRun => Wrapped.AssemblyRun;

    bool ITopologyFixture.NeedsLease => Wrapped.NeedsLease;

    FixtureOwners ITopologyFixture.Owners => Wrapped.Owners;

    Task<object?> ITopologyFixture.RunOnceAsync(OnceCall call) => Wrapped.RunOnceAsync(call);

    bool ITopologyFixture.IsPrivateTo(SetUpScope scope) => Wrapped.IsPrivateTo(scope);

    Task ITopologyFixture.StartForAssemblyAsync() => Wrapped.StartForAssemblyAsync();

    void ITopologyFixture.OnLeased(bool isShared) => Wrapped.OnLeased(isShared);

    Task ITopologyFixture.CancelStartAsync() => Wrapped.CancelStartAsync();

    Task ITopologyFixture.ResetAsync(CancellationToken cancellationToken) => Wrapped.ResetAsync(cancellationToken);

    ITopologyFixture ITopologyFixture.CopyUnstarted() => throw new InvalidOperationException(
        $"Several classes declare {GetType().Name}, so each must ask for it in its constructor.");

    object? ITopologyFixture.FindConstructorArgument(Type type) => Wrapped.FindConstructorArgument(type);
}
