using NUnit.Framework;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace Armadillo.Testing.NUnit.Running;

/// <summary>
/// Lets NUnit create a class for each test if it asks for more than fixtures. A single instance could get no isolated resource, and would
/// keep the servers and services of a topology that has been replaced after a crash.
/// </summary>
internal static class InstancePerTest
{
    public static void Apply(ITest test)
    {
        if (test is TestFixture { TypeInfo: TestClassTypeInfo { Class.AsksForServices: true } info } fixture
            && !HasChosenLifeCycle(info.Type)
            && fixture.OneTimeSetUpMethods.Concat(fixture.OneTimeTearDownMethods).All(method => method.IsStatic))
        {
            fixture.LifeCycle = LifeCycle.InstancePerTestCase;
        }

        foreach (var child in test.Tests)
        {
            Apply(child);
        }
    }

    private static bool HasChosenLifeCycle(Type type) => type.IsDefined(typeof(FixtureLifeCycleAttribute), inherit: true)
        || type.Assembly.IsDefined(typeof(FixtureLifeCycleAttribute), inherit: false);
}
