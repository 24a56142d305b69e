using System.Collections.Concurrent;
using System.ComponentModel;
using System.Reflection;
using Armadillo.Testing.Runs;

namespace Armadillo.Testing.Adapters;

/// <summary>The runs of all test assemblies in this process, for frameworks that do not announce an assembly. A run begins with the first test.</summary>
/// <param name="writeProgress">Shows a line outside of any test.</param>
/// <param name="getServicesType">Reads from an assembly which class registers its services; <see langword="null"/> for none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AssemblyRuns(Action<string> writeProgress, Func<Assembly, Type?> getServicesType)
{
    private readonly ConcurrentDictionary<Assembly, Lazy<AssemblyRun>> _runs = new();

    /// <summary>Returns whether no other class runs beside a test class. Default: all may run in parallel.</summary>
    public Func<Type, bool>? IsSequential { get; init; }

    /// <summary>Returns whether a static method is a set-up of each class that inherits it. Default: none is.</summary>
    public Func<MethodInfo, bool>? RunsForEachClass { get; init; }

    /// <summary>Whether the framework says which class is running, so that no stack is needed for that.</summary>
    internal bool NamesClasses { get; private set; }

    /// <summary>Returns the scope of a class; <see langword="null"/> without a class.</summary>
    /// <param name="testClass">The class that the framework is running; <see langword="null"/> when it names none.</param>
    public SetUpScope? FindScope(Type? testClass)
    {
        if (testClass is null)
        {
            return null;
        }

        NamesClasses = true;
        return Get(testClass.Assembly).SetUps.GetDeclared(testClass);
    }

    /// <summary>Ends the scope of <see cref="FindScope"/> after the last test and the teardown of its class.</summary>
    /// <param name="testClass">The class.</param>
    public void EndScope(Type testClass)
    {
        ArgumentNullException.ThrowIfNull(testClass);
        if (_runs.TryGetValue(testClass.Assembly, out var run))
        {
            run.Value.SetUps.GetDeclared(testClass).End();
        }
    }

    /// <summary>The run of an assembly.</summary>
    /// <param name="assembly">The assembly.</param>
    public AssemblyRun Get(Assembly assembly) => _runs.GetOrAdd(assembly, key => new Lazy<AssemblyRun>(() => Begin(key))).Value;

    /// <summary>Ends the run of an assembly, if it has begun.</summary>
    /// <param name="assembly">The assembly.</param>
    public ValueTask StopAsync(Assembly assembly) => _runs.TryRemove(assembly, out var run) ? run.Value.DisposeAsync() : ValueTask.CompletedTask;

    /// <summary>Ends all runs.</summary>
    public async Task StopAllAsync()
    {
        foreach (var assembly in _runs.Keys)
        {
            await StopAsync(assembly).ConfigureAwait(false);
        }
    }

    private AssemblyRun Begin(Assembly assembly)
    {
        var run = new AssemblyRun(writeProgress, getServicesType(assembly)) { CanSweepSuite = false, TestAssembly = assembly };
        run.SetUps.AreCreatedOnDemand = true;
        run.SetUps.IsSequential = IsSequential;
        run.SetUps.RunsForEachClass = RunsForEachClass;
        EarlyFixtures.MoveTo(run);
        return run;
    }
}
