using System.Reflection;
using NUnit.Framework;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;
using NUnit.Framework.Internal.Builders;

namespace Armadillo.Testing.NUnit.Running;

/// <summary>Builds the fixture of a class as NUnit does, but without searching for a constructor that accepts the attribute's arguments.</summary>
internal static class TestClassFixtureBuilder
{
    public static TestSuite Build(TestClass testClass, object?[] arguments, IPreFilter filter)
    {
        // NUnit does not check the constructor of a class that is already marked as not runnable.
        var parameters = new TestFixtureParameters(arguments) { RunState = RunState.NotRunnable };
        var fixture = new NUnitTestFixtureBuilder().BuildFrom(new TestClassTypeInfo(testClass), filter, parameters);
        if (!fixture.Properties.ContainsKey(PropertyNames.SkipReason))
        {
            fixture.RunState = RunState.Runnable;
        }

        var assembly = testClass.Type.Assembly;
        fixture.ApplyAttributesToTest(assembly.GetCustomAttributes<FixtureLifeCycleAttribute>());

        // NoTestsAttribute, which the oldest supported version of NUnit does not have.
        fixture.ApplyAttributesToTest(assembly.GetCustomAttributes().Where(a => a.GetType().Name == "NoTestsAttribute").OfType<IApplyToTest>());
        fixture.ApplyAttributesToTest(testClass.Type);

        // NUnit 5 looks for the other class only in the suite around this one, and would blame a filter.
        if (fixture.Properties.ContainsKey("DependsOnFixture"))
        {
            fixture.MakeInvalid("[DependsOnFixture] does not work with [TopologyTests]. Use [Order], or [DependsOnTest] within one class.");
        }

        MissingTools.WrapOneTimeMethods(fixture);
        return fixture;
    }
}

/// <summary>A test class whose constructor gets its arguments from the adapter, and whose test methods run in scopes.</summary>
internal sealed class TestClassTypeInfo(TestClass testClass) : TypeWrapper(testClass.Type), ITypeInfo
{
    public TestClass Class => testClass;

    IMethodInfo[] ITypeInfo.GetMethods(BindingFlags flags) => [.. GetMethods(flags).Select(m => new ScopedMethod(m))];

    object ITypeInfo.Construct(object?[]? args) => NUnitTestRun.Current.Value is { Scope: { } scope }
        ? Construct(scope.CompleteArguments(testClass.Arguments))
        : MissingTools.RunOrIgnore(TestExecutionContext.CurrentContext.CurrentTest, () => Construct(testClass.CompleteArguments()));
}

/// <summary>Reads the parameters of the only public constructor of a test class.</summary>
internal static class ConstructorParameters
{
    public static IReadOnlyList<ParameterInfo> Get(Type type) => type.GetConstructors() is [var constructor] ? constructor.GetParameters() : [];

    /// <summary>Assigns the attribute's arguments, in their order, to the parameters that they fit. The other parameters get <see cref="Missing"/>.</summary>
    /// <returns>One for each parameter; null when an argument fits none.</returns>
    public static object?[]? AssignArguments(Type type, IReadOnlyList<object?> arguments)
    {
        var next = 0;
        object?[] constructorArguments = [.. Get(type).Select(p => next < arguments.Count && Fits(p, arguments[next]) ? arguments[next++] : Missing.Value)];
        return next == arguments.Count ? constructorArguments : null;
    }

    private static bool Fits(ParameterInfo parameter, object? value) => value is null
        ? new NullabilityInfoContext().Create(parameter).WriteState != NullabilityState.NotNull
        : parameter.ParameterType.IsInstanceOfType(value);
}
