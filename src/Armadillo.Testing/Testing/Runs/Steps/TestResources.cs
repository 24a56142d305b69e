using System.Collections.Concurrent;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Runs;

/// <summary>Creates the isolated resources that the test asks for, for example a database, and removes them afterwards.</summary>
internal sealed class TestResources(TopologyLease lease) : TestStep
{
    private readonly ConcurrentQueue<(MainResource Factory, object Resource)> _mainResources = [];

    /// <summary>Creates a resource, which the end of this step removes.</summary>
    public static async Task<object> CreateAsync(TopologyLease lease, ITestResourceFactory factory)
    {
        LibraryWork.Enter();
        if (MainResource.Find(lease.TestBed, factory) is { } main)
        {
            ThrowUnlessReset(lease, factory.Type);
            var handle = await main.CreateAsync(lease.Run, lease.Run.CancellationToken).ConfigureAwait(false);
            lease.Steps.OfType<TestResources>().Single()._mainResources.Enqueue((main, handle));
            return handle;
        }

        lease.Topology.Parts.Use.IsCallerOnSharedData.Value = lease.SharesData && !lease.IsIsolated;
        var resource = await lease.Topology
            .CancelOnCrashAsync(token => factory.CreateAsync(lease.Run, token), lease.Run.CancellationToken).ConfigureAwait(false);
        lease.Resources.Add((factory, resource));
        return resource;
    }

    public override async Task BeginAsync()
    {
        if (lease.Arguments is not { } arguments)
        {
            return;
        }

        foreach (var factory in lease.TestBed.ResourceFactories.Where(factory => arguments.AsksFor(factory.Type)))
        {
            arguments.AddResource(factory.Type, await CreateAsync(lease, factory).ConfigureAwait(false));
        }
    }

    public override async Task EndAsync(TestEnd end)
    {
        if (lease.Arguments is not { } arguments)
        {
            return;
        }

        await lease.Cleanup.RunAsync(end, "the removal of the test's resources", token => ReleaseAsync(arguments, end).WaitAsync(token))
            .ConfigureAwait(false);

        // The cleanup is omitted after a crash, but services must always be disposed.
        await arguments.DisposeServicesAsync(lease.TestBed, end.Problems).ConfigureAwait(false);
        foreach (var (factory, resource) in _mainResources)
        {
            await factory.ReleaseAsync(resource, end.Outcome).ConfigureAwait(false);
        }
    }

    private static void ThrowUnlessReset(TopologyLease lease, Type resource)
    {
        if (lease.SharesData)
        {
            throw new InvalidOperationException(
                $"A {resource.Name} is isolated by the reset, which TestsShareData turns off for topology '{lease.Topology.Name}'. "
                + "Remove TestsShareData from the fixture, or ask for the fixture and use the ConnectionString of its server.");
        }

        // A factory has not shown beforehand that it needs the resource.
        lease.Topology.Parts.Use.ThrowIfShared($"A {resource.Name}");
    }

    /// <summary>Services that live as long as the test may delete what they have created, which is no leftover then.</summary>
    private async Task ReleaseAsync(TestServices arguments, TestEnd end)
    {
        await arguments.DisposeServicesAsync(lease.TestBed, end.Problems).ConfigureAwait(false);
        await lease.ReleaseResourcesAsync(end.Outcome).ConfigureAwait(false);
    }
}
