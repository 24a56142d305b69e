using System.Reflection;
using System.Runtime.CompilerServices;

namespace Armadillo.Testing.Adapters;

/// <summary>
/// Starts the application of each <c>WebApplicationFactory</c> that holds a fixture. It would otherwise start with its first use in a test,
/// and the reset after that test would undo its migrations and seeds.
/// </summary>
internal sealed class ApplicationFactories(FixtureSearch search)
{
    /// <summary>Known by name only, so that tests without a web application do not need ASP.NET Core.</summary>
    private const string WebApplicationFactory = "Microsoft.AspNetCore.Mvc.Testing.WebApplicationFactory`1";

    private readonly ConditionalWeakTable<object, Lazy<Task>> _starts = [];

    /// <summary>Starts the factories among the objects, each of them once.</summary>
    public async Task StartAsync(IEnumerable<object> objects)
    {
        var starts = new List<Task>();
        foreach (var factory in objects)
        {
            var type = factory.GetType();
            if (FindFactoryType(type) is not null && !type.IsDefined(typeof(StartOnFirstUseAttribute), inherit: true)
                && FindFixtures(factory).Any())
            {
                starts.Add(_starts.GetValue(factory, key => new(() => Task.Run(() => Start(key)))).Value);
            }
        }

        await Task.WhenAll(starts).ConfigureAwait(false);
    }

    private static Type? FindFactoryType(Type type)
    {
        for (var current = type; current is not null; current = current.BaseType)
        {
            if (current.IsGenericType && current.GetGenericTypeDefinition().FullName == WebApplicationFactory)
            {
                return current;
            }
        }

        return null;
    }

    private void Start(object factory)
    {
        FindFactoryType(factory.GetType())!.GetProperty("Services")!
            .GetValue(factory, BindingFlags.DoNotWrapExceptions, binder: null, index: null, culture: null);
        foreach (var fixture in FindFixtures(factory).Where(fixture => fixture.NeedsLease))
        {
            fixture.TestBed?.ForbidReplacement(
                $"Fresh servers would have other addresses than those that the application of {factory.GetType().Name} was started with.");
        }
    }

    private IEnumerable<ITopologyFixture> FindFixtures(object factory) =>
        search.FindReachable([factory], testClass: null).OfType<ITopologyFixture>();
}
