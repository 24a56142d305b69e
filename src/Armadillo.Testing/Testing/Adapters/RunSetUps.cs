using System.Collections.Concurrent;
using System.Reflection;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.RunOnce;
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
    private readonly ConcurrentDictionary<Type, SetUp> _withoutScope = [];

    public RunSetUps(AssemblyRun run)
    {
        _run = run;
        _startupWatch = HostStartup.Watch(this);
    }

    public bool WatchesCaller => FindStarter() is not null;

    public StaticStateSearch StaticState { get; } = new();

    /// <summary>For <see cref="LockOrder"/>: when the first set-up that uses a holder of fixtures lets the others begin.</summary>
    public Dictionary<MemberInfo, Task> FirstLockers { get; } = [];

    public SetUp Create(SetUpDescription description, SetUp? parent)
    {
        if (description.IsClass)
        {
            _testClasses[description.Type] = true;
        }

        return new SetUp(description.Name, parent, _run.LeaseQueue)
        {
            Code = description is { IsClass: true, HasCode: true } ? AddCode(description) : null,
            HasCode = description.HasCode,
            Guards = new GuardWatch(() => StaticState.FindGuards(description.CodeTypes)),
            Warn = _run.Warn,
        };
    }

    /// <summary>
    /// Returns the set-up of a class without a scope; null while no class has one. A framework that does not announce classes hides a
    /// set-up that has skipped all its work, and its tests still need what the first run has written.
    /// </summary>
    public SetUp? FindWithoutScope(Type testClass)
    {
        if (_claimed.IsEmpty)
        {
            return null;
        }

        return _withoutScope.GetOrAdd(testClass, type => Create(new SetUpDescription(type.Name, type), parent: null));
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

    private SetUpCode AddCode(SetUpDescription description)
    {
        var parts = description.HolderTypes.Select(type => type.ToString()).Concat(description.Methods).ToList();
        if (description.Methods.Count > 0)
        {
            // The methods of a base class do something else for a class that overrides what they call.
            parts.AddRange(ListOverrides(description.Type));
        }

        var code = _codes.GetOrAdd(string.Join('\n', parts.Order(StringComparer.Ordinal)), _ => new SetUpCode());
        code.AddUser();
        return code;
    }

    private SetUpScope? FindStarter()
    {
        if (TestScope.Find(_run) is null && SetUpScope.Current is { SetUp.Phase: SetUpPhase.SettingUp } scope && scope.Run == _run)
        {
            return scope.SetUp.Servers.HasLeases || scope.FindSharedFixtures().Count > 0 ? scope : null;
        }

        return null;
    }
}
