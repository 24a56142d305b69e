using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Configuration;
using Armadillo.Testing.Ownership;
using Armadillo.Testing.TestBeds;
using Armadillo.Testing.TestLifetime;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Adapters;

/// <summary>
/// Resolves what a test class asks for: its fixtures, the services of their containers, the services of the assembly. Scoped
/// services live as long as the test. When one instance of the class serves several tests, there is no run of a test.
/// </summary>
internal sealed class TestServices(AssemblyRun assemblyRun, ITestRun? run, Type testClass, IReadOnlyList<ITopologyFixture> fixtures)
    : ITestArguments
{
    private readonly List<Source> _sources =
    [
        .. fixtures.Where(f => f.TestBed is not null).DistinctBy(f => f.TestBed)
            .Select(f => new Source(f.GetType().Name, f.TestBed!.Services, f.TestBed)),
    ];
    private readonly Source _assemblySource = new("the assembly", assemblyRun.Services, testBed: null);
    private readonly Dictionary<Type, object> _resources = [];
    private readonly List<Type> _parameterTypes =
        [.. TestClasses.GetConstructorParameters(testClass).Select(parameter => parameter.ParameterType)];
    private TestServices? _heldServices;

    /// <summary>The fixtures that the test reaches through fields. They supply what the declared fixtures and the assembly lack.</summary>
    public IReadOnlyList<ITopologyFixture> Held { get; init; } = [];

    /// <summary>The sources that were searched before these, for the message about a missing service.</summary>
    private IReadOnlyList<Source> EarlierSources { get; init; } = [];

    public bool AsksFor(Type type) => _parameterTypes.Contains(type);

    public void AddResource(Type type, object resource) => _resources.Add(type, resource);

    /// <exception cref="TestServiceException">The class asks for an isolated resource that several topologies offer.</exception>
    public void ThrowIfResourceIsAmbiguous(IEnumerable<TestBed> testBeds)
    {
        var offers = testBeds.SelectMany(testBed => testBed.ResourceFactories.Select(factory => (factory.Type, testBed.Topology.Name)));
        foreach (var owners in offers.Where(offer => AsksFor(offer.Type)).GroupBy(offer => offer.Type, offer => $"'{offer.Name}'"))
        {
            if (owners.Count() > 1)
            {
                throw new TestServiceException($"{testClass.Name} asks for {owners.Key.Name} in its constructor, which each of the "
                    + $"topologies {string.Join(" and ", owners)} has. Use one of their fixtures in a class.");
            }
        }
    }

    /// <exception cref="TestServiceException">No fixture has such a service, or several have one.</exception>
    public object Resolve(Type type)
    {
        if (_resources.TryGetValue(type, out var resource))
        {
            return resource;
        }

        var belongsToTest = type == typeof(ITestRun) || fixtures.Any(f => f.TestBed?.ResourceFactories.Any(factory => factory.Type == type) == true);
        if (belongsToTest && run is null)
        {
            throw new TestServiceException(
                $"{testClass.Name} asks for {type.Name} in its constructor, which belongs to one test, but its instance serves several. "
                + "Let the framework create an instance for each test. With NUnit, put [FixtureLifeCycle(LifeCycle.InstancePerTestCase)] "
                + "on the class, and make its one-time methods static. Tests:InstancePerTest replaces that attribute. "
                + DefaultsLevels.Level2Advice);
        }

        if (belongsToTest)
        {
            return type == typeof(ITestRun) ? run! : _resources[type];
        }

        if (fixtures.Where(type.IsInstanceOfType).ToList() is [var fixture])
        {
            return fixture;
        }

        var fixturesWithArgument = fixtures.Where(f => f.FindConstructorArgument(type) is not null).DistinctBy(f => f.FindConstructorArgument(type)).ToList();
        if (fixturesWithArgument is [var fixtureWithArgument])
        {
            return fixtureWithArgument.FindConstructorArgument(type)!;
        }

        var matchingSources = _sources.Where(s => s.Has(type)).ToList();
        return matchingSources switch
        {
            [var source] => source.Get(type),
            [] when _assemblySource.Has(type) => _assemblySource.Get(type),
            [] when fixturesWithArgument.Count > 1 => throw CreateAmbiguousException(type, fixturesWithArgument.Select(f => f.GetType().Name)),
            [] when Held.Count > 0 => GetHeldServices().Resolve(type),
            [] => throw new TestServiceException($"{testClass.Name} asks for {FormatTypeName(type)} in its constructor, which {DescribeSources()} not provide. "
                + "Declare the fixture that has it, with IClassFixture<YourFixture> or as another parameter of the constructor. "
                + "For a service of your own, register it in the fixture's ConfigureServices or in the services of the assembly."),
            _ when _assemblySource.Has(type) => _assemblySource.Get(type),
            _ => throw CreateAmbiguousException(type, matchingSources.Select(s => s.Name)),
        };
    }

    /// <summary>Disposes all services.</summary>
    public Task DisposeAsync(Problems problems) => DisposeAsync(static _ => true, problems);

    public Task DisposeServicesAsync(TestBed testBed, Problems problems) =>
        DisposeAsync(source => source.TestBed is null || source.TestBed == testBed, problems);

    private async Task DisposeAsync(Func<Source, bool> isSelected, Problems problems)
    {
        foreach (var source in _sources.Concat(_heldServices?._sources ?? []).Append(_assemblySource).Where(isSelected))
        {
            await problems.TryAsync(() => source.DisposeAsync().AsTask()).ConfigureAwait(false);
        }
    }

    private TestServiceException CreateAmbiguousException(Type type, IEnumerable<string> owners) =>
        new($"{testClass.Name} asks for {FormatTypeName(type)} in its constructor, but more than one fixture has it: {string.Join(", ", owners)}. Ask for the fixture and take it from there.");

    private TestServices GetHeldServices() =>
        _heldServices ??= new TestServices(assemblyRun, run, testClass, Held) { EarlierSources = _sources };

    private string DescribeSources() =>
        string.Join(" and ", EarlierSources.Concat(_sources).Select(source => source.Name).Append("the services of the assembly do"));

    private static string FormatTypeName(Type type) => type.IsGenericType
        ? $"{type.Name[..type.Name.IndexOf('`', StringComparison.Ordinal)]}<{string.Join(", ", type.GenericTypeArguments.Select(FormatTypeName))}>"
        : type.Name;

    private sealed class Source(string name, IServiceProvider services, TestBed? testBed)
    {
        private AsyncServiceScope? _scope;

        public string Name { get; } = name;

        public TestBed? TestBed { get; } = testBed;

        public bool Has(Type type) => services.GetRequiredService<IServiceProviderIsService>().IsService(type);

        public object Get(Type type) => (_scope ??= services.CreateAsyncScope()).ServiceProvider.GetRequiredService(type);

        public ValueTask DisposeAsync()
        {
            var scope = _scope;
            _scope = null;
            return scope?.DisposeAsync() ?? ValueTask.CompletedTask;
        }
    }
}

/// <summary>A test class asks for something in its constructor that no fixture can supply.</summary>
public sealed class TestServiceException : Exception
{
    internal TestServiceException(string message)
        : base(message)
    {
    }
}
