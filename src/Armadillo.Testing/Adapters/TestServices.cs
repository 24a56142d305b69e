using Armadillo.Testing.Callbacks;
using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Adapters;

/// <summary>
/// Resolves what a test class asks for: its fixtures, the services of their containers, the services of the assembly. Scoped
/// services live as long as the test. When one instance of the class serves several tests, there is no run of a test.
/// </summary>
internal sealed class TestServices(AssemblyRun assemblyRun, ITestRun? run, Type testClass, IReadOnlyList<ITopologyFixture> fixtures)
{
    private readonly List<Source> _sources =
    [
        .. fixtures.Where(f => f.TestBed is not null).DistinctBy(f => f.TestBed)
            .Select(f => new Source(f.GetType().Name, f.TestBed!.Services, f.TestBed)),
    ];
    private readonly Source _assemblySource = new("the assembly", assemblyRun.Services, testBed: null);
    private readonly Dictionary<Type, object> _resources = [];

    /// <summary>Adds what was created on the servers for this test.</summary>
    public void AddResource(Type type, object resource) => _resources.Add(type, resource);

    /// <exception cref="TestServiceException">No fixture has such a service, or several have one.</exception>
    public object Resolve(Type type)
    {
        var belongsToTest = type == typeof(ITestRun) || fixtures.Any(f => f.TestBed?.ResourceFactories.Any(factory => factory.Type == type) == true);
        if (belongsToTest && run is null)
        {
            throw new TestServiceException(
                $"{testClass.Name} asks for {type.Name} in its constructor, which belongs to one test, but its instance serves several. Let the framework create an instance for each test.");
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
            [] => throw new TestServiceException($"{testClass.Name} asks for {FormatTypeName(type)} in its constructor, which {DescribeSources()} not provide. "
                + "Register it in the fixture's ConfigureServices or in the services of the assembly, or declare the fixture that has it."),
            _ when _assemblySource.Has(type) => _assemblySource.Get(type),
            _ => throw CreateAmbiguousException(type, matchingSources.Select(s => s.Name)),
        };
    }

    /// <summary>Disposes the services of one topology, or all.</summary>
    public async Task DisposeAsync(Problems problems, TestBed? testBed = null)
    {
        foreach (var source in _sources.Append(_assemblySource).Where(source => testBed is null || source.TestBed == testBed))
        {
            await problems.TryAsync(() => source.DisposeAsync().AsTask()).ConfigureAwait(false);
        }
    }

    private TestServiceException CreateAmbiguousException(Type type, IEnumerable<string> owners) =>
        new($"{testClass.Name} asks for {FormatTypeName(type)} in its constructor, but more than one fixture has it: {string.Join(", ", owners)}. Ask for the fixture and take it from there.");

    private string DescribeSources() => _sources.Count == 0
        ? "the services of the assembly do"
        : $"{string.Join(" and ", _sources.Select(s => s.Name))} and the services of the assembly do";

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
