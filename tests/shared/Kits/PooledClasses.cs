using System.Collections.Concurrent;
using System.Reflection;
using Armadillo.Testing.Adapters;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests;

/// <summary>Begins and ends the test classes of one run as an adapter does, in the order that a test chooses.</summary>
internal sealed class PooledClasses(AssemblyRun? run = null) : IAsyncDisposable
{
    private readonly AssemblyRun _run = run ?? new AssemblyRun(static _ => { });
    private readonly ConcurrentDictionary<ITopologyFixture, ClassScope> _scopes = [];

    public static void UsePool(IServiceCollection services, int size) => services.Configure<TestOptions>(options =>
    {
        options.PoolSize = size;
        options.ReservedMemoryPerInstance = 0;
    });

    /// <summary>Checks that two classes get a topology each, and that a third gets the one that has become free.</summary>
    public static async Task CheckAsync<TFixture, TSpec>()
        where TFixture : TopologyFixture<TSpec>
        where TSpec : ITopologySpec, new()
    {
        await using var classes = new PooledClasses();
        var fixtures = await Task.WhenAll(classes.BeginAsync<TFixture>(), classes.BeginAsync<TFixture>());
        var freed = fixtures[1].Topology;
        await classes.EndAsync(fixtures[1]);

        Assert.NotSame(freed, fixtures[0].Topology);
        Assert.Same(freed, (await classes.BeginAsync<TFixture>()).Topology);
    }

    public async Task<TFixture> BeginAsync<TFixture>() => (TFixture)(await BeginAsync(typeof(Tuple<TFixture>)))[0];

    /// <summary>Starts the fixtures that the constructor of a class asks for.</summary>
    public async Task<IReadOnlyList<ITopologyFixture>> BeginAsync(Type testClass)
    {
        using var entered = _run.Enter();
        var arguments = Array.ConvertAll(testClass.GetConstructors()[0].GetParameters(), _ => Missing.Value);
        var scope = await ClassScope.BeginAsync(_run, testClass, arguments, sharesFixtures: false);
        _scopes[scope.Fixtures[0]] = scope;
        return scope.Fixtures;
    }

    /// <summary>Ends the class whose first fixture this is.</summary>
    public async Task EndAsync(ITopologyFixture fixture)
    {
        Assert.True(_scopes.TryRemove(fixture, out var scope));
        Assert.Empty(await scope.EndAsync());
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_scopes.Keys.Select(EndAsync));
        await _run.DisposeAsync();
    }
}
