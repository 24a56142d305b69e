using System.Reflection;
using Armadillo.Testing.NUnit.Running;
using NUnit.Framework;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;
using NUnit.Framework.Internal.Builders;

namespace Armadillo.Testing;

/// <summary>
/// Replaces <c>[TestFixture]</c>: the constructor of the class may ask for fixtures, for services from their service providers and, with
/// <see cref="ArmadilloTestsAttribute"/>, for those of the assembly. A fixture of an enclosing suite is used when there is one;
/// otherwise a fixture is started for the class and stopped after it. Topologies are cleaned up after each test. With
/// <c>[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]</c> an instance of the class is created for each test, and scoped services
/// live as long as the test.
/// </summary>
/// <remarks>
/// If the tests of a class remove servers, get <c>IFaults</c>, <c>ICrashReports</c> and similar services from the fixture, as in
/// <c>cluster.Topology.Faults</c>. The next test gets a fresh topology, while the constructor arguments still belong to the old one.
/// </remarks>
[AttributeUsage(AttributeTargets.Class, AllowMultiple = true)]
public sealed class TopologyTestsAttribute : NUnitAttribute, IFixtureBuilder2, IApplyToContext
{
    private readonly object?[] _arguments;

    /// <summary>Marks a class whose constructor gets everything from fixtures and services.</summary>
    public TopologyTestsAttribute()
        : this([])
    {
    }

    /// <summary>
    /// Marks a class whose constructor also gets values, or which has type parameters. With several attributes the class runs once for each.
    /// </summary>
    /// <param name="arguments">
    /// First the types for the type parameters; fixtures among them are started for the class. Then the values, in constructor order; each
    /// goes to the next parameter whose type accepts it.
    /// </param>
    public TopologyTestsAttribute(params object?[]? arguments) => _arguments = arguments ?? [null];

    /// <summary>The values for the constructor. Default: none.</summary>
    public IReadOnlyList<object?> Arguments => _arguments;

    /// <summary>
    /// Whether the class shares its fixtures with all other classes that set this. They are stopped after the last test of the assembly.
    /// Needs <see cref="ArmadilloTestsAttribute"/>. Default: each class has its own.
    /// </summary>
    public bool SharesFixtures { get; set; }

    /// <inheritdoc/>
    public IEnumerable<TestSuite> BuildFrom(ITypeInfo typeInfo) => BuildFrom(typeInfo, new NoFilter());

    /// <inheritdoc/>
    public IEnumerable<TestSuite> BuildFrom(ITypeInfo typeInfo, IPreFilter filter)
    {
        ArgumentNullException.ThrowIfNull(typeInfo);
        var typeArguments = _arguments.Take(typeInfo.Type.IsGenericTypeDefinition ? typeInfo.Type.GetGenericArguments().Length : 0).ToArray();
        var values = _arguments[typeArguments.Length..];
        if (FindProblem(typeInfo.Type, typeArguments, values, out var type, out var constructorArguments) is { } problem)
        {
            // With its tests, because runners show nothing else.
            var invalid = new NUnitTestFixtureBuilder().BuildFrom(typeInfo, filter, new TestFixtureParameters { RunState = RunState.NotRunnable });
            invalid.MakeInvalid(problem);
            return [invalid];
        }

        var testClass = new TestClass(type, constructorArguments, SharesFixtures);
        return [new TestClassSuite(testClass, TestClassFixtureBuilder.Build(testClass, values, filter))];
    }

    void IApplyToContext.ApplyToContext(TestExecutionContext context) => (TestClass.FindTestFixture(context.CurrentTest)?.TypeInfo as TestClassTypeInfo)?.Class.Begin(context.CurrentTest);

    private static string? FindProblem(Type declaredType, object?[] typeArguments, object?[] values, out Type type, out object?[] constructorArguments)
    {
        (type, constructorArguments) = (declaredType, []);
        if (type.IsGenericTypeDefinition)
        {
            try
            {
                type = type.MakeGenericType([.. typeArguments.OfType<Type>()]);
            }
            catch (ArgumentException e)
            {
                return $"{type.Name} has type parameters, which [TopologyTests] must name, as in [TopologyTests(typeof(MyFixture))]: {e.Message}";
            }
        }

        if (type.GetConstructors().Length != 1)
        {
            return $"{type.Name} needs one public constructor for [TopologyTests].";
        }

        constructorArguments = ConstructorParameters.AssignArguments(type, values)!;
        return constructorArguments is null ? $"The arguments of [TopologyTests] do not fit the parameters of the constructor of {type.Name} in their order." : null;
    }

    private sealed class NoFilter : IPreFilter
    {
        public bool IsMatch(Type type) => true;

        public bool IsMatch(Type type, MethodInfo method) => true;
    }
}
