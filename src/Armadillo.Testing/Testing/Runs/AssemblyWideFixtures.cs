using System.Collections.Concurrent;
using System.Reflection;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.Runs;

/// <summary>Starts and stops the fixtures that a run owns.</summary>
internal sealed class AssemblyWideFixtures(AssemblyRun run)
{
    /// <summary>Static, because static code has no way to a run, and may ask before one has begun.</summary>
    private static readonly ConcurrentDictionary<Type, Lazy<ITopologyFixture>> _instances = [];
    private static readonly ConcurrentDictionary<Assembly, Type[]> _types = [];

    private readonly ConcurrentDictionary<Type, Lazy<Task<ITopologyFixture>>> _starts = [];

    /// <summary>Whether the constructor of such a fixture is calling. The class that happens to ask first does not own it.</summary>
    [field: ThreadStatic]
    public static bool IsCreating { get; private set; }

    public static IReadOnlyList<Type> ListTypes(Assembly assembly) => _types.GetOrAdd(assembly, static key =>
        [.. key.GetCustomAttributes<AssemblyWideFixtureAttribute>().Select(attribute => attribute.FixtureType).Distinct()]);

    public static ITopologyFixture GetInstance(Type type) => _instances.GetOrAdd(type, static key => new(() => Create(key))).Value;

    /// <summary>Starts the fixtures of an assembly. A failed start fails every test.</summary>
    public Task<ITopologyFixture[]> StartAsync(Assembly assembly) => Task.WhenAll(ListTypes(assembly).Select(StartAsync));

    public Task<ITopologyFixture> StartAsync(Type type) => _starts.GetOrAdd(type, key => new(() => Task.Run(async () =>
    {
        SetUpScope.Leave();
        using var entered = run.Enter();
        var fixture = GetInstance(key);

        // With a running application, the first test captures the baseline anew. Only a set-up of the run could reset before that.
        var needsBaseline = !fixture.HasApplication || run.SetUps.MayHaveRunSetUp;
        await (needsBaseline ? fixture.StartForCallerAsync(CancellationToken.None) : fixture.StartAsync()).ConfigureAwait(false);
        return fixture;
    }))).Value;

    /// <summary>Stops them in reverse order of their declarations, because a later one may use an earlier one.</summary>
    public async Task StopAsync(Problems problems)
    {
        foreach (var type in _types.Values.SelectMany(types => types).Reverse())
        {
            if (_instances.TryGetValue(type, out var instance) && instance.IsValueCreated && instance.Value.AssemblyRun == run)
            {
                await problems.TryAsync(instance.Value.StopAsync).ConfigureAwait(false);
                _instances.TryRemove(type, out _);
            }
        }
    }

    private static ITopologyFixture Create(Type type)
    {
        var declaration = $"[assembly: AssemblyWideFixture(typeof({type.Name}))]";
        var assemblies = AssemblyAttributeCheck.FindTestAssemblies().Where(assembly => ListTypes(assembly).Contains(type)).ToList();
        if (assemblies.Count == 0)
        {
            throw new InvalidOperationException($"{type.Name} is not declared. Add {declaration} to the test project.");
        }

        AssemblyAttributeCheck.ThrowIfWithoutAdapter(assemblies, declaration);
        if (!TestClasses.IsFixture(type) || type.GetConstructor([]) is not { } constructor)
        {
            throw new InvalidOperationException(
                $"{declaration} must name a fixture of this library, or a subclass of one, with a public parameterless constructor.");
        }

        TestClasses.ThrowIfInitializedByFramework(type);
        var wasCreating = IsCreating;
        IsCreating = true;
        try
        {
            var fixture = (ITopologyFixture)constructor.Invoke(BindingFlags.DoNotWrapExceptions, binder: null, [], culture: null);
            fixture.Owners.AddRun();
            return fixture;
        }
        finally
        {
            IsCreating = wasCreating;
        }
    }
}
