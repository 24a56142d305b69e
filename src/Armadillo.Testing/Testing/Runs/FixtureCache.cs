using System.Collections.Concurrent;
using System.Reflection;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Runs;

/// <summary>Fixtures that the test framework does not create: one of each type, created when first needed.</summary>
internal sealed class FixtureCache(IServiceProvider services)
{
    private readonly ConcurrentDictionary<Type, Lazy<Task<ITopologyFixture>>> _fixtures = new();

    /// <summary>Whether its fixtures serve several classes.</summary>
    public bool IsForAssembly { get; init; }

    /// <summary>Null unless its fixtures live as long as one class.</summary>
    public RequestingClass? Class { get; init; }

    /// <inheritdoc cref="FixtureOwners.OnlyClass"/>
    public Type? OnlyClass { get; init; }

    /// <summary>Creates and starts a fixture. A failed start fails every test that needs the fixture.</summary>
    public Task<ITopologyFixture> StartAsync(Type type) => StartAsync(type, model: null);

    /// <inheritdoc cref="StartAsync(Type)"/>
    /// <param name="type">The type of the fixture.</param>
    /// <param name="model">A fixture of this type that the framework has created, and whose constructor arguments a copy can use.</param>
    public async Task<ITopologyFixture> StartAsync(Type type, ITopologyFixture? model)
    {
        var creation = _fixtures.GetOrAdd(type, _ => new Lazy<Task<ITopologyFixture>>(() => Task.Run(() => Create(type, model))));
        var fixture = await creation.Value.ConfigureAwait(false);
        fixture.Owners.Class ??= Class;
        fixture.Owners.OnlyClass ??= OnlyClass;
        await fixture.StartAsync().ConfigureAwait(false);
        return fixture;
    }

    /// <summary>Stops all fixtures in parallel. Starts that are in progress are cancelled.</summary>
    public Task StopAsync(Problems problems) =>
        Task.WhenAll(_fixtures.Values.Select(creation => problems.TryAsync(() => StopAsync(creation.Value))));

    private static async Task StopAsync(Task<ITopologyFixture> creation)
    {
        // The tests that needed the fixture have failed with the exception of its constructor.
        await ((Task)creation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (creation.IsCompletedSuccessfully)
        {
            await (await creation.ConfigureAwait(false)).StopAsync().ConfigureAwait(false);
        }
    }

    private ITopologyFixture Create(Type type, ITopologyFixture? model)
    {
        if (IsForAssembly)
        {
            // It does not belong to the class that happens to ask first.
            SetUpScope.Leave();
        }

        if (model is null && TestClasses.HasApplication(type))
        {
            TestClasses.ThrowIfInitializedByFramework(type);
        }

        if (model is not null && !Array.Exists(type.GetConstructors(), constructor => CanSupply(constructor.GetParameters())))
        {
            return model.CopyUnstarted();
        }

        return (ITopologyFixture)ActivatorUtilities.CreateInstance(services, type);
    }

    private bool CanSupply(ParameterInfo[] parameters) => Array.TrueForAll(parameters, parameter =>
        parameter.HasDefaultValue || services.GetRequiredService<IServiceProviderIsService>().IsService(parameter.ParameterType));
}
