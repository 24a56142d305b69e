using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Runs;

/// <summary>What a test class asks for: in its own constructor, and in those of its services.</summary>
internal sealed class TestNeeds
{
    private readonly HashSet<Type> _types = [];
    private readonly HashSet<Type> _askedOfTest = [];
    private readonly HashSet<(ServiceContainer Container, Registration Registration)> _services = [];

    /// <param name="testClass">The class.</param>
    /// <param name="findContainer">Returns the container from which a test gets a type; null for none.</param>
    public TestNeeds(Type testClass, Func<Type, ServiceContainer?> findContainer)
    {
        TestClass = testClass;
        var parameters = TestClasses.GetConstructorParameters(testClass);
        OfConstructor = [.. parameters.Select(parameter => parameter.ParameterType)];
        _types.UnionWith(OfConstructor);
        _askedOfTest.UnionWith(OfConstructor);
        foreach (var parameter in parameters.Where(parameter => !parameter.HasDefaultValue))
        {
            Add(new ServiceRequest(parameter.ParameterType), home: null, findContainer, path: []);
        }
    }

    public Type TestClass { get; }

    /// <summary>The types of the parameters of the test class.</summary>
    public IReadOnlyList<Type> OfConstructor { get; }

    /// <summary>The types of all parameters, and the classes of the services.</summary>
    public IReadOnlySet<Type> Types => _types;

    /// <summary>The types of the parameters, except those that a service gets from its own container.</summary>
    public IReadOnlySet<Type> AskedOfTest => _askedOfTest;

    /// <summary>The user's services among them.</summary>
    public IEnumerable<(ServiceContainer Container, Registration Registration)> Services => _services;

    /// <summary>Whether a factory or a service provider may ask for more.</summary>
    public bool IsIncomplete => _services.Any(service => service.Registration.HasFactory)
        || _types.Contains(typeof(IServiceProvider)) || _types.Contains(typeof(IServiceScopeFactory));

    private void Add(
        ServiceRequest dependency, ServiceContainer? home, Func<Type, ServiceContainer?> findContainer, ServiceDescriptor[] path)
    {
        var isAtHome = home?.Graph.Has(dependency) is true;
        if (dependency.IsOptional && !isAtHome)
        {
            return;
        }

        _types.Add(dependency.Type);
        if (!isAtHome)
        {
            _askedOfTest.Add(dependency.Type);
        }

        if ((isAtHome ? home : findContainer(dependency.Type)) is not { } container)
        {
            return;
        }

        // A generic service may ask for ever longer forms of its own type.
        foreach (var registration in container.Graph.Find(dependency).Where(registration => !path.Contains(registration.Descriptor)))
        {
            if (!_services.Add((container, registration)) || registration.Constructor is not { } constructor)
            {
                continue;
            }

            _types.Add(constructor.DeclaringType!);
            foreach (var next in registration.Dependencies)
            {
                Add(next, container, findContainer, [.. path, registration.Descriptor]);
            }
        }
    }
}
