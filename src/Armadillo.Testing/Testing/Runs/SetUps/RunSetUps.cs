using System.Collections.Concurrent;
using System.Reflection;
using Armadillo.Testing.Adapters;

namespace Armadillo.Testing.Runs;

/// <summary>Finds the set-up of each test of a run.</summary>
internal sealed class RunSetUps(AssemblyRun run)
{
    /// <summary>The scopes of frameworks that do not announce classes, by the class that declares the set-up method.</summary>
    private readonly ConcurrentDictionary<Type, SetUpScope> _unclaimed = [];
    private readonly ConcurrentDictionary<Type, SetUpScope> _claimed = [];

    /// <summary>Whether the adapter leaves it to the run to create the scopes of classes.</summary>
    public bool AreCreatedOnDemand { get; set; }

    /// <inheritdoc cref="AssemblyRuns.IsSequential"/>
    public Func<Type, bool>? IsSequential { get; set; }

    /// <inheritdoc cref="AssemblyRuns.RunsForEachClass"/>
    public Func<MethodInfo, bool>? RunsForEachClass { get; set; }

    public SkippedSetUps Skipped { get; } = new();

    public SkippedTestSetUps SkippedForTests { get; } = new();

    /// <summary>Whether a set-up for all tests exists, or might without the adapter's knowledge.</summary>
    public bool MayHaveRunSetUp
    {
        get => field || AreCreatedOnDemand;
        private set;
    }

    public SetUp Create(SetUpDescription description, SetUp? parent)
    {
        MayHaveRunSetUp |= description.IsWholeRun;
        return new SetUp(description.Name, parent, run)
        {
            Code = SetUpCode.Describe(description),
            IsSequential = IsSequential?.Invoke(description.Type) is true,
        };
    }

    /// <summary>Returns the scope of a set-up method that is running. The next test of a class with that method claims it.</summary>
    public SetUpScope GetUnclaimed(Type declaringType) => _unclaimed.GetOrAdd(declaringType, type =>
        new SetUpScope(run, parent: null, new SetUpDescription(type.Name, type) { IsClass = true }) { Access = SetUpAccess.None });

    /// <summary>Returns the scope of a class that the framework names.</summary>
    public SetUpScope GetDeclared(Type testClass) => _claimed.GetOrAdd(testClass, type =>
    {
        var methods = type.GetMethods(BindingFlags.Public | BindingFlags.Static | BindingFlags.FlattenHierarchy)
            .Where(method => RunsForEachClass?.Invoke(method) is true).Select(method => $"{method.DeclaringType}.{method.Name}");
        return new(run, parent: null, new SetUpDescription(type.Name, type) { IsClass = true, Methods = [.. methods] })
        {
            Access = SetUpAccess.SetUpOnly,
            IsEndReported = false,
        };
    });

    /// <summary>Returns the scope of a test; null when it has none.</summary>
    public SetUpScope? Find(Type testClass)
    {
        if (SetUpScope.Current is { } current && current.Run == run && current.Type == testClass)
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

            return AreCreatedOnDemand ? GetDeclared(testClass) : null;
        }
    }
}
