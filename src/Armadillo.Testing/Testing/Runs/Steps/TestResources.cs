using System.Collections.Concurrent;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>Creates the isolated resources that the test asks for, for example a database, and removes them afterwards.</summary>
internal sealed class TestResources(TestBed testBed, Topology topology, LeasedTest test, StepCleanup cleanup, bool isIsolated) : TestStep
{
    private readonly ConcurrentQueue<(MainResource Factory, object Resource)> _mainResources = [];
    private int _releasedCount;

    /// <summary>What the test class asks for; null when the class was created before the lease began.</summary>
    public required TestServices? Arguments { get; init; }

    /// <summary>The isolated resources that the test has got.</summary>
    public List<(ITestResourceFactory Factory, object Resource)> Created { get; } = [];

    /// <summary>Creates a resource, which the end of this step removes.</summary>
    public async Task<object> CreateAsync(ITestResourceFactory factory)
    {
        LibraryWork.Enter();
        if (MainResource.Find(testBed, factory) is { } main)
        {
            ThrowUnlessReset(factory.Type);
            var handle = await main.CreateAsync(test.Run, test.CancellationToken).ConfigureAwait(false);
            _mainResources.Enqueue((main, handle));
            return handle;
        }

        topology.Parts.Use.IsCallerOnSharedData.Value = testBed.SharesData && !isIsolated;
        var resource = await topology
            .CancelOnCrashAsync(token => factory.CreateAsync(test.Run, token), test.CancellationToken).ConfigureAwait(false);
        Created.Add((factory, resource));
        return resource;
    }

    /// <summary>Removes the isolated resources, each only once.</summary>
    public Task ReleaseAsync(TestOutcome outcome)
    {
        var remaining = Created[_releasedCount..];
        _releasedCount += remaining.Count;
        return Task.WhenAll(
            remaining.Select(async entry => await entry.Factory.ReleaseAsync(entry.Resource, outcome).ConfigureAwait(false)));
    }

    public override async Task BeginAsync()
    {
        if (Arguments is not { } arguments)
        {
            return;
        }

        foreach (var factory in testBed.ResourceFactories.Where(factory => arguments.AsksFor(factory.Type)))
        {
            arguments.AddResource(factory.Type, await CreateAsync(factory).ConfigureAwait(false));
        }
    }

    public override async Task EndAsync(TestEnd end)
    {
        if (Arguments is not { } arguments)
        {
            return;
        }

        await cleanup.RunAsync(end, "the removal of the test's resources", token => ReleaseAllAsync(arguments, end).WaitAsync(token))
            .ConfigureAwait(false);

        // The cleanup is omitted after a crash, but services must always be disposed.
        await arguments.DisposeServicesAsync(testBed, end.Problems).ConfigureAwait(false);
        foreach (var (factory, resource) in _mainResources)
        {
            await factory.ReleaseAsync(resource, end.Outcome).ConfigureAwait(false);
        }
    }

    private void ThrowUnlessReset(Type resource)
    {
        if (testBed.SharesData)
        {
            throw new InvalidOperationException(
                $"A {resource.Name} is isolated by the reset, which TestsShareData turns off for topology '{topology.Name}'. "
                + "Remove TestsShareData from the fixture, or ask for the fixture and use the ConnectionString of its server.");
        }

        // A factory has not shown beforehand that it needs the resource.
        topology.Parts.Use.ThrowIfShared($"A {resource.Name}");
    }

    /// <summary>Services that live as long as the test may delete what they have created, which is no leftover then.</summary>
    private async Task ReleaseAllAsync(TestServices arguments, TestEnd end)
    {
        await arguments.DisposeServicesAsync(testBed, end.Problems).ConfigureAwait(false);
        await ReleaseAsync(end.Outcome).ConfigureAwait(false);
    }
}
