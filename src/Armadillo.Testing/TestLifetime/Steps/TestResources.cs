using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Adapters.Steps;

/// <summary>Creates on the servers what belongs to this test alone, for example a database, and removes it afterwards.</summary>
internal sealed class TestResources(IReadOnlyList<Turn> turns, ITestRun run, Type testClass, TestServices services) : TestStep
{
    private readonly List<(TestBed TestBed, ITestResourceFactory Factory, object Resource)> _resources = [];

    /// <summary>
    /// Whether tests of a class can use a topology beside others: they ask for a resource of their own, and for nothing with which they can disturb the servers.
    /// </summary>
    public static bool CanShare(Type testClass, TestBed testBed, IEnumerable<ITopologyFixture> fixtures)
    {
        var types = TestClasses.GetConstructorParameters(testClass).Select(parameter => parameter.ParameterType).ToList();
        return testBed.Options.Sharing != TopologySharing.Test
            && testBed.ResourceFactories.Any(factory => types.Contains(factory.Type))
            && !types.Append(testClass).Any(type => type.IsDefined(typeof(ExclusiveAccessAttribute), inherit: true))
            && !types.Any(type => !TestClasses.IsFixture(type) && fixtures.Any(fixture => fixture.TestBed == testBed && fixture.FindConstructorArgument(type) is not null));
    }

    public override async Task BeginAsync()
    {
        foreach (var type in TestClasses.GetConstructorParameters(testClass).Select(parameter => parameter.ParameterType).Distinct())
        {
            var sources = turns.SelectMany(turn => turn.TestBed.ResourceFactories.Where(factory => factory.Type == type).Select(factory => (Turn: turn, Factory: factory))).ToList();
            if (sources.Count > 1)
            {
                throw new TestServiceException($"{testClass.Name} asks for {type.Name} in its constructor, which each of the topologies "
                    + $"{string.Join(" and ", sources.Select(source => $"'{source.Turn.Topology.Name}'"))} has. Use one of their fixtures in a class.");
            }

            if (sources is [var (turn, factory)])
            {
                var resource = await turn.Topology.CancelOnCrashAsync(token => factory.CreateAsync(run, token), run.CancellationToken).ConfigureAwait(false);
                _resources.Add((turn.TestBed, factory, resource));
                services.AddResource(type, resource);
            }
        }
    }

    public override async Task EndAsync(TestEnd end)
    {
        foreach (var turn in turns)
        {
            await turn.CleanUpAsync(end, token => ReleaseAsync(turn.TestBed, end).WaitAsync(token)).ConfigureAwait(false);
        }

        await services.DisposeAsync(end.Problems).ConfigureAwait(false);
    }

    /// <summary>Services that live as long as the test may delete what they have created, which is no leftover then.</summary>
    private async Task ReleaseAsync(TestBed testBed, TestEnd end)
    {
        await services.DisposeAsync(end.Problems, testBed).ConfigureAwait(false);
        await Task.WhenAll(_resources.Where(entry => entry.TestBed == testBed)
            .Select(async entry => await entry.Factory.ReleaseAsync(entry.Resource, end.Outcome).ConfigureAwait(false))).ConfigureAwait(false);
    }
}
