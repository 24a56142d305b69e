using System.Collections.Concurrent;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.TestLifetime.SetUps;

namespace Armadillo.Testing.Adapters;

/// <summary>What the set-ups of one run have in common: their code, and the applications that it starts.</summary>
internal sealed class RunSetUps : IStartupWatcher, IDisposable
{
    private readonly AssemblyRun _run;
    private readonly IDisposable _startupWatch;
    private readonly ConcurrentDictionary<string, SetUpCode> _codes = [];

    /// <summary>The scopes of frameworks that do not announce classes, by the class that declares the set-up method.</summary>
    private readonly ConcurrentDictionary<Type, SetUpScope> _unclaimed = [];
    private readonly ConcurrentDictionary<Type, SetUpScope> _claimed = [];

    public RunSetUps(AssemblyRun run)
    {
        _run = run;
        _startupWatch = HostStartup.Watch(this);
    }

    public bool WatchesCaller => FindStarter() is not null;

    /// <summary>Returns the code of a class; null for a group, and for a class without any.</summary>
    public SetUpCode? AddCode(SetUpDescription description)
    {
        if (description is not { IsClass: true, HasCode: true })
        {
            return null;
        }

        var parts = description.HolderTypes.Select(type => type.ToString()).Concat(description.Methods);
        var key = string.Join('\n', parts.Order(StringComparer.Ordinal));
        var code = _codes.GetOrAdd(key, _ => new SetUpCode(isSameForEachClass: description.Methods.Count == 0));
        code.AddUser();
        return code;
    }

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

    public Task OnStartingAsync() =>
        FindStarter() is { } setUp ? SetUpScope.RunOutsideAsync(setUp.OnApplicationStartingAsync) : Task.CompletedTask;

    public Task OnBuiltAsync(ApplicationHost host) => Task.CompletedTask;

    public Task OnStartedAsync(ApplicationHost host) =>
        FindStarter() is { } setUp ? SetUpScope.RunOutsideAsync(() => setUp.OnApplicationStartedAsync(host)) : Task.CompletedTask;

    public void Dispose() => _startupWatch.Dispose();

    private SetUp? FindStarter()
    {
        if (TestScope.Find(_run) is null && SetUpScope.Current is { SetUp: { Phase: SetUpPhase.SettingUp, HasLeases: true } setUp } scope)
        {
            return scope.Run == _run ? setUp : null;
        }

        return null;
    }
}
