using System.Collections.Concurrent;
using System.Reflection;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.TestLifetime.SetUps;

namespace Armadillo.Testing.Adapters;

/// <summary>What the set-ups of one run have in common: their code, and the applications that it starts.</summary>
internal sealed class RunSetUps : IStartupWatcher, IDisposable
{
    private readonly AssemblyRun _run;
    private readonly IDisposable _startupWatch;
    private readonly ConcurrentDictionary<string, SetUpCode> _codes = [];

    private readonly ConcurrentDictionary<Type, bool> _testClasses = [];

    /// <summary>The fixtures in static fields that have given out an address, with the class that has created each.</summary>
    private readonly ConcurrentDictionary<ITopologyFixture, Type> _staticFixtures = new(ReferenceEqualityComparer.Instance);

    /// <summary>The scopes of frameworks that do not announce classes, by the class that declares the set-up method.</summary>
    private readonly ConcurrentDictionary<Type, SetUpScope> _unclaimed = [];
    private readonly ConcurrentDictionary<Type, SetUpScope> _claimed = [];

    public RunSetUps(AssemblyRun run)
    {
        _run = run;
        _startupWatch = HostStartup.Watch(this);
    }

    public bool WatchesCaller => FindStarter() is not null;

    /// <summary>Notes a scope, and returns the code of its class; null for a group, and for a class without any.</summary>
    public SetUpCode? Add(SetUpDescription description)
    {
        if (description.IsClass)
        {
            _testClasses[description.Type] = true;
        }

        if (description is not { IsClass: true, HasCode: true })
        {
            return null;
        }

        List<Type> types = [.. description.HolderTypes];
        var parts = types.Select(type => type.ToString()).Concat(description.Methods).ToList();
        if (description.Methods.Count > 0)
        {
            // The methods of a base class do something else for a class that overrides what they call.
            types.Add(description.Type);
            parts.AddRange(ListOverrides(description.Type));
        }

        var code = _codes.GetOrAdd(string.Join('\n', parts.Order(StringComparer.Ordinal)), _ => new SetUpCode(types));
        code.AddUser();
        return code;
    }

    public void AddStaticFixture(ITopologyFixture fixture, Type owner) => _staticFixtures.TryAdd(fixture, owner);

    /// <summary>Returns the static fixtures that are there for several classes, unlike one that a test class has for itself.</summary>
    public IEnumerable<ITopologyFixture> FindSharedStaticFixtures() =>
        _staticFixtures.Where(entry => !_testClasses.ContainsKey(entry.Value)).Select(entry => entry.Key);

    /// <summary>Returns the scope of a set-up method that is running. The next test of a class with that method claims it.</summary>
    public SetUpScope GetUnclaimed(Type declaringType) => _unclaimed.GetOrAdd(declaringType, type =>
        new SetUpScope(_run, parent: null, new SetUpDescription(type.Name, type) { IsClass = true }) { Access = SetUpAccess.None });

    /// <summary>Returns the scope of a test; null when it has none.</summary>
    public SetUpScope? Find(Type testClass)
    {
        if (SetUpScope.Current is { } current && current.Run == _run && current.Type == testClass)
        {
            return current;
        }

        lock (_claimed)
        {
            var declaringType = _unclaimed.Keys.FirstOrDefault(testClass.IsAssignableTo);
            if (declaringType is not null && !_claimed.ContainsKey(testClass) && _unclaimed.TryRemove(declaringType, out var scope))
            {
                _claimed[testClass] = scope;
            }

            return _claimed.GetValueOrDefault(testClass);
        }
    }

    public Task OnStartingAsync() => FindStarter()?.OnApplicationStartingAsync() ?? Task.CompletedTask;

    public Task OnBuiltAsync(ApplicationHost host) => Task.CompletedTask;

    public Task OnStartedAsync(ApplicationHost host) => FindStarter() is { } scope
        ? SetUpScope.RunOutsideAsync(() => scope.SetUp.Servers.OnApplicationStartedAsync(host))
        : Task.CompletedTask;

    public void Dispose() => _startupWatch.Dispose();

    private static IEnumerable<string> ListOverrides(Type testClass) => testClass
        .GetMethods(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance)
        .Where(method => method.GetBaseDefinition().DeclaringType != method.DeclaringType)
        .Select(method => $"{method.DeclaringType}.{method.Name}");

    private SetUpScope? FindStarter()
    {
        if (TestScope.Find(_run) is null && SetUpScope.Current is { SetUp.Phase: SetUpPhase.SettingUp } scope && scope.Run == _run)
        {
            return scope.SetUp.Servers.HasLeases || scope.FindSharedFixtures().Count > 0 ? scope : null;
        }

        return null;
    }
}
