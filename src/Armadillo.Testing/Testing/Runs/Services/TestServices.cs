using System.Collections.Concurrent;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Runs;
using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Adapters;

/// <summary>
/// Resolves what a test class and its services ask for: what belongs to the test, its fixtures, their servers, the services of their
/// containers, the services of the assembly. Scoped services live as long as the test, or as the instance that serves several tests.
/// </summary>
/// <remarks>
/// The user's services are created through a <c>ServiceResolver</c>, which asks <c>TestServices</c> for whatever their container lacks.
/// Servers and resources are not registered in a container, because it would dispose them.
/// </remarks>
internal sealed class TestServices
{
    private readonly Type _testClass;
    private readonly FixtureGroup _declared;
    private readonly FixtureGroup _held;
    private readonly Source _assemblySource;
    private readonly Dictionary<Type, object> _resources = [];

    /// <summary>The scopes that other code has created and that have got something of the test, each with its first request.</summary>
    private readonly ConcurrentDictionary<ServiceScopeState, string> _foreignScopes = [];

    /// <param name="assemblyRun">The run.</param>
    /// <param name="testClass">The class.</param>
    /// <param name="declared">The fixtures that the class asks for or declares.</param>
    /// <param name="held">Its other fixtures. They supply what the declared fixtures and the assembly lack.</param>
    public TestServices(
        AssemblyRun assemblyRun, Type testClass, IReadOnlyList<ITopologyFixture> declared, IReadOnlyList<ITopologyFixture> held)
    {
        _testClass = testClass;
        _declared = CreateGroup(declared);
        _held = CreateGroup(held);
        _assemblySource = new Source(this, "the assembly", assemblyRun.Container);
    }

    /// <summary>Null when one instance of the class serves several tests.</summary>
    public OwnObjects? Own { get; init; }

    /// <summary>What the test framework passes to the constructor of the class, in the order of its parameters.</summary>
    public IReadOnlyList<object?> FrameworkArguments { get; set; } = [];

    public TestNeeds Needs =>
        field ??= new TestNeeds(_testClass, type => (FindSource(type, _declared) ?? FindSource(type, _held))?.Container);

    private IEnumerable<Source> FixtureSources => _declared.Sources.Concat(_held.Sources);

    private IEnumerable<TestBed> TestBeds => FixtureSources.Select(source => source.Container.TestBed!);

    public static bool BelongsToOneTest(Type type, IEnumerable<TestBed> testBeds) =>
        type == typeof(ITestRun) || type == typeof(FailurePointSet)
        || testBeds.Any(testBed => testBed.ResourceFactories.Any(factory => factory.Type == type));

    public bool AsksFor(Type type) => Needs.AskedOfTest.Contains(type);

    public void AddResource(Type type, object resource) => _resources.Add(type, resource);

    /// <summary>Returns the types of the fixtures that a service asks for, and that the class has not declared.</summary>
    public List<Type> ListMissingFixtures() =>
    [
        .. Needs.AskedOfTest.Except(Needs.OfConstructor).Where(TestClasses.IsFixture)
            .Where(type => !_declared.Fixtures.Any(type.IsInstanceOfType)),
    ];

    /// <exception cref="TestServiceException">The class asks for an isolated resource that several topologies offer.</exception>
    public void ThrowIfResourceIsAmbiguous(IEnumerable<TestBed> testBeds)
    {
        foreach (var type in testBeds.SelectMany(testBed => testBed.ResourceFactories).Select(factory => factory.Type).Where(AsksFor))
        {
            ThrowIfAmbiguous(type, testBeds, asker: null);
        }
    }

    /// <summary>Returns the argument for a parameter of the test class.</summary>
    /// <exception cref="TestServiceException">No fixture has such a service, or several have one.</exception>
    public object Resolve(Type type)
    {
        ThrowIfSingletonIsStale();
        return Find(type, asker: null) ?? throw ExplainMissing(type, asker: null);
    }

    /// <summary>Returns what a service asks for and its own container lacks; null when the test has nothing of this type.</summary>
    public object? FindForService(Type type, string asker, ServiceScopeState scope)
    {
        var found = FindFrameworkArgument(type) ?? Find(type, asker) ?? (Own?.Run as IServiceProvider)?.GetService(type);
        if (found is null)
        {
            return null;
        }

        scope.HasBorrowed = true;
        if (scope.Test is null)
        {
            _foreignScopes.TryAdd(scope, DescribeRequest(type, asker));
        }

        return found;
    }

    /// <summary>Returns the server that a declared fixture on a test bed offers; null for none.</summary>
    public object? FindFixtureArgument(TestBed testBed, Type type) =>
        _declared.Fixtures.FirstOrDefault(fixture => fixture.TestBed == testBed)?.FindConstructorArgument(type);

    /// <summary>Returns whether a service could get a type, without creating anything.</summary>
    public bool CanSupply(Type type) =>
        BelongsToOneTest(type, TestBeds) || _assemblySource.Has(type) || FixtureSources.Any(source => source.Has(type))
        || (FindFrameworkArgument(type) ?? (Own?.Run as IServiceProvider)?.GetService(type)) is not null
        || _declared.Fixtures.Concat(_held.Fixtures)
            .Any(fixture => type.IsInstanceOfType(fixture) || fixture.FindConstructorArgument(type) is not null);

    public TestServiceException ExplainMissing(Type type, string? asker)
    {
        var sources = string.Join(" and ", FixtureSources.Select(source => source.Name).Append("the services of the assembly do"));
        return new($"{DescribeRequest(type, asker)}, which {sources} not provide. "
            + "Declare the fixture that has it, with IClassFixture<YourFixture> or as another parameter of the constructor. "
            + "For a service of your own, register it in the fixture's ConfigureServices or in the services of the assembly.");
    }

    /// <summary>Disposes all services, and reports those that would take something of the test to a later one.</summary>
    public async Task DisposeAsync(Problems problems)
    {
        await DisposeAsync(static _ => true, problems).ConfigureAwait(false);
        foreach (var request in _foreignScopes.Where(entry => !entry.Key.IsDisposed).Select(entry => entry.Value).Distinct())
        {
            problems.Add(new TestServiceException($"{request}, which belongs to one test, in a scope that has outlived the test. "
                + "Dispose the scope in the test. IHttpClientFactory keeps the scopes of message handlers for later tests, so give such an "
                + "object to the client instead."));
        }
    }

    public Task DisposeServicesAsync(TestBed testBed, Problems problems) =>
        DisposeAsync(source => source == _assemblySource || source.HasBorrowed || source.Container.TestBed == testBed, problems);

    private FixtureGroup CreateGroup(IReadOnlyList<ITopologyFixture> fixtures) => new(
        fixtures,
        [
            .. from fixture in fixtures
               group fixture by fixture.TestBed into users
               where users.Key is not null
               select new Source(this, users.First().GetType().Name, ServiceContainer.Of(users.Key!)),
        ]);

    /// <summary>A scope that has lent a service is disposed after the others, which may use that service until their end.</summary>
    private async Task DisposeAsync(Func<Source, bool> isSelected, Problems problems)
    {
        foreach (var source in FixtureSources.Append(_assemblySource).Where(isSelected).OrderBy(source => source.HasLent).ToList())
        {
            await problems.TryAsync(() => source.DisposeAsync().AsTask()).ConfigureAwait(false);
        }
    }

    private object? Find(Type type, string? asker)
    {
        if (!BelongsToOneTest(type, TestBeds) && !_resources.ContainsKey(type))
        {
            return Find(type, asker, _declared) ?? Find(type, asker, _held);
        }

        if (Own is null)
        {
            var instance = asker is null ? "its instance" : $"the instance of {_testClass.Name}";
            throw new TestServiceException(
                $"{DescribeRequest(type, asker)}, which belongs to one test, but {instance} serves several. "
                + "Let the framework create an instance for each test. With NUnit, put [FixtureLifeCycle(LifeCycle.InstancePerTestCase)] "
                + "on the class, and make its one-time methods static.");
        }

        if (type == typeof(ITestRun))
        {
            return Own.Run;
        }

        return type == typeof(FailurePointSet) ? Own.FailurePoints : GetResource(type, asker);
    }

    private object GetResource(Type type, string? asker)
    {
        lock (_resources)
        {
            if (!_resources.TryGetValue(type, out var resource))
            {
                // A factory has not shown beforehand that it needs the resource.
                ThrowIfAmbiguous(type, TestBeds.Distinct(), asker);
                resource = _resources[type] = Own!.CreateResource(type);
            }

            return resource;
        }
    }

    private object? Find(Type type, string? asker, FixtureGroup group)
    {
        if (group.Fixtures.Where(type.IsInstanceOfType).ToList() is [var fixture])
        {
            return fixture;
        }

        var withArgument = group.Fixtures.Where(other => other.FindConstructorArgument(type) is not null)
            .DistinctBy(other => other.FindConstructorArgument(type)).ToList();
        if (withArgument is [var owner])
        {
            return owner.FindConstructorArgument(type);
        }

        if (FindSource(type, group) is { } source)
        {
            source.HasLent |= asker is not null;
            return source.Get(type);
        }

        var owners = group.Sources.Where(other => other.Has(type)).Select(other => other.Name).ToList();
        if (owners.Count == 0)
        {
            owners = withArgument.ConvertAll(other => other.GetType().Name);
        }

        if (owners.Count > 1)
        {
            throw new TestServiceException($"{DescribeRequest(type, asker)}, but more than one fixture has it: "
                + $"{string.Join(", ", owners)}. Ask for the fixture and take it from there.");
        }

        return null;
    }

    private Source? FindSource(Type type, FixtureGroup group)
    {
        if (group.Sources.FindAll(source => source.Has(type)) is [var only])
        {
            return only;
        }

        return _assemblySource.Has(type) ? _assemblySource : null;
    }

    /// <summary>The data of a parameterized class is not meant for services.</summary>
    private object? FindFrameworkArgument(Type type) => type.IsValueType || type == typeof(string)
        ? null
        : Needs.OfConstructor.Zip(FrameworkArguments)
            .FirstOrDefault(pair => pair.First == type && type.IsInstanceOfType(pair.Second)).Second;

    private void ThrowIfAmbiguous(Type type, IEnumerable<TestBed> testBeds, string? asker)
    {
        var owners = testBeds.SelectMany(testBed => testBed.ResourceFactories.Where(factory => factory.Type == type).Select(_ => testBed))
            .Select(testBed => $"'{testBed.Topology.Name}'").ToList();
        if (owners.Count > 1)
        {
            asker ??= Needs.OfConstructor.Contains(type) ? null : $"A service of {_testClass.Name}";
            throw new TestServiceException($"{DescribeRequest(type, asker)}, which each of the topologies {string.Join(" and ", owners)} "
                + "has. Use one of their fixtures in a class.");
        }
    }

    private void ThrowIfSingletonIsStale()
    {
        foreach (var (container, registration) in Needs.Services)
        {
            if (container.FindReplacedServers(registration) is { } type)
            {
                throw new TestServiceException($"The singleton {registration.Name} holds the {type.Name} of servers that fresh ones have "
                    + $"replaced ({container.TestBed!.ReplacedBecause}). Register {registration.Name} with AddScoped.");
            }
        }
    }

    private string DescribeRequest(Type type, string? asker) => asker is null
        ? $"{_testClass.Name} asks for {Registration.FormatName(type)} in its constructor"
        : $"{asker} asks for {Registration.FormatName(type)}";

    /// <summary>What belongs to one test.</summary>
    /// <param name="Run">The test. As an <see cref="IServiceProvider"/>, it supplies the objects of its test framework.</param>
    /// <param name="FailurePoints">Its failure points in the test process.</param>
    /// <param name="CreateResource">Creates an isolated resource while the test is running.</param>
    internal sealed record OwnObjects(ITestRun Run, FailurePointSet FailurePoints, Func<Type, object> CreateResource);

    private sealed record FixtureGroup(IReadOnlyList<ITopologyFixture> Fixtures, List<Source> Sources);

    /// <summary>The scope of the test in one container.</summary>
    private sealed class Source(TestServices test, string name, ServiceContainer container)
    {
        private readonly Lock _lock = new();
        private AsyncServiceScope? _scope;
        private ServiceScopeState? _state;

        public string Name => name;

        public ServiceContainer Container => container;

        public bool HasBorrowed => _state is { HasBorrowed: true };

        /// <summary>Whether a service of another container has got one of this scope.</summary>
        public bool HasLent { get; set; }

        public bool Has(Type type) => container.Graph.Has(new(type));

        public object Get(Type type) => container.Resolve(GetScope(), type);

        public ValueTask DisposeAsync()
        {
            lock (_lock)
            {
                var scope = _scope;
                _scope = null;
                return scope?.DisposeAsync() ?? ValueTask.CompletedTask;
            }
        }

        private IServiceProvider GetScope()
        {
            lock (_lock)
            {
                if (_scope is null)
                {
                    _scope = container.Services.CreateAsyncScope();
                    _state = _scope.Value.ServiceProvider.GetRequiredService<ServiceScopeState>();
                    _state.Test = test;
                }

                return _scope.Value.ServiceProvider;
            }
        }
    }
}

/// <summary>A test class, or one of its services, asks for something that no fixture can supply.</summary>
public sealed class TestServiceException : Exception
{
    internal TestServiceException(string message)
        : base(message)
    {
    }
}
