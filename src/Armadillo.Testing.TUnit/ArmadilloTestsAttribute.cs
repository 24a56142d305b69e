using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.TUnit;
using TUnit.Core.Interfaces;

namespace Armadillo.Testing;

/// <summary>
/// Lets the constructors of all test classes ask for fixtures and services, and cleans up after each test:
/// <c>[assembly: ArmadilloTests]</c>. A fixture is started for the first test that needs it and stopped after the last test of the assembly.
/// </summary>
/// <remarks>
/// <list type="bullet">
/// <item><description>With <c>[ClassDataSource&lt;ClusterFixture&gt;(Shared = SharedType.PerClass)]</c> on the class, TUnit controls the
/// fixture's lifetime.</description></item>
/// <item><description>If the constructor has parameters, a data source in the test class must be static, because TUnit evaluates it before
/// any server starts.</description></item>
/// <item><description>A class with its own <c>[ClassConstructor&lt;T&gt;]</c> is created by that constructor, and gets no servers and no
/// cleanup.</description></item>
/// <item><description>Tests run in parallel, even within a class, unless they need exclusive access to the same
/// servers.</description></item>
/// </list>
/// </remarks>
[AttributeUsage(AttributeTargets.Assembly)]
[SuppressMessage("Usage", "TUnit0028", Justification = "The services belong to the assembly.")]
public sealed class ArmadilloTestsAttribute() : ClassConstructorAttribute(typeof(ScopedClassConstructor)), IHookRegisteredEventReceiver
{
    /// <summary>A class with a public parameterless constructor that implements <see cref="IAssemblyServices"/>. Default: none.</summary>
    public Type? Services { get; set; }

    /// <summary>The runs of all test assemblies.</summary>
    internal static AssemblyRuns Runs { get; } =
        new(Console.WriteLine, static assembly => assembly.GetCustomAttribute<ArmadilloTestsAttribute>()?.Services)
        {
            RunsForEachClass = ScopedClassConstructor.IsClassSetUp,
        };

    /// <summary>After the executors of the user.</summary>
    int IEventReceiver.Order => int.MaxValue;

    ValueTask IHookRegisteredEventReceiver.OnHookRegistered(HookRegisteredContext context)
    {
        ClassHookExecutor.Wrap(context);
        return ValueTask.CompletedTask;
    }
}
