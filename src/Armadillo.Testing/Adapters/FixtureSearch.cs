using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Armadillo.Testing.Adapters;

/// <summary>
/// Finds the fixtures that a test reaches through fields: those of a fixture of the user's own, and static ones of its class. It may use
/// nothing but a connection string that was read from them earlier.
/// </summary>
internal sealed class HeldFixtures
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Known by name only, so that tests without a web application do not need ASP.NET Core.</summary>
    private const string WebApplicationFactory = "Microsoft.AspNetCore.Mvc.Testing.WebApplicationFactory`1";

    private readonly ConcurrentDictionary<Type, FieldInfo[]> _fixtureFields = [];
    private readonly ConcurrentDictionary<Type, FieldInfo[]> _staticFields = [];
    private readonly ConditionalWeakTable<object, Lazy<Task>> _applicationStarts = [];

    /// <summary>Returns those that are running and need a reset.</summary>
    public IEnumerable<ITopologyFixture> Find(Type testClass, IEnumerable<object?> arguments) => FindHolders(testClass, arguments)
        .SelectMany(GetFixtures)
        .Concat(ReadStaticFields(testClass).OfType<ITopologyFixture>())
        .Where(fixture => fixture.NeedsTurn);

    /// <summary>
    /// Starts the application of each <c>WebApplicationFactory</c> that holds a fixture. It would start with its first use in a test, and
    /// the reset after that test would undo its migrations and seeds.
    /// </summary>
    public Task StartApplicationsAsync(Type testClass, IEnumerable<object?> arguments) => Task.WhenAll(FindHolders(testClass, arguments)
        .Where(holder => GetFixtures(holder).Any() && FindFactoryType(holder.GetType()) is not null)
        .Select(factory => _applicationStarts.GetValue(factory, key => new(() => Task.Run(() => StartApplication(key)))).Value));

    private static Type? FindFactoryType(Type? type) =>
        type is null || (type.IsGenericType && type.GetGenericTypeDefinition().FullName == WebApplicationFactory)
            ? type
            : FindFactoryType(type.BaseType);

    private static IEnumerable<FieldInfo> ListFields(Type? type, BindingFlags kind) =>
        type is null ? [] : type.GetFields(Declared | kind).Concat(ListFields(type.BaseType, kind));

    private static bool IsFixture(FieldInfo field) => field.FieldType.IsAssignableTo(typeof(ITopologyFixture));

    private void StartApplication(object factory)
    {
        FindFactoryType(factory.GetType())!.GetProperty("Services")!
            .GetValue(factory, BindingFlags.DoNotWrapExceptions, binder: null, index: null, culture: null);
        foreach (var fixture in GetFixtures(factory).Where(fixture => fixture.NeedsTurn))
        {
            fixture.TestBed?.ReplacementObstacle =
                $"Fresh servers would have other addresses than those that the application of {factory.GetType().Name} was started with.";
        }
    }

    private IEnumerable<object> FindHolders(Type testClass, IEnumerable<object?> arguments) =>
        arguments.OfType<object>().Concat(ReadStaticFields(testClass));

    private IEnumerable<ITopologyFixture> GetFixtures(object holder) =>
        GetFixtureFields(holder.GetType()).Select(field => field.GetValue(holder)).OfType<ITopologyFixture>();

    /// <summary>Returns the values of the static fields that are fixtures or hold some.</summary>
    private IEnumerable<object> ReadStaticFields(Type testClass) => _staticFields
        .GetOrAdd(testClass, type =>
            [.. ListFields(type, BindingFlags.Static).Where(field => IsFixture(field) || GetFixtureFields(field.FieldType).Length > 0)])
        .Select(field => field.GetValue(null))
        .OfType<object>();

    private FieldInfo[] GetFixtureFields(Type type) =>
        _fixtureFields.GetOrAdd(type, static key => [.. ListFields(key, BindingFlags.Instance).Where(IsFixture)]);
}
