using Xunit.Sdk;
using Xunit.v3;

namespace Armadillo.Testing.XunitV3.ScopedScenarios;

/// <summary>Orders tests by name, because the scenarios of a class build on each other.</summary>
public sealed class ByName : ITestCaseOrderer
{
    public IReadOnlyCollection<TTestCase> OrderTestCases<TTestCase>(IReadOnlyCollection<TTestCase> testCases)
        where TTestCase : notnull, ITestCase => [.. testCases.OrderBy(c => c.TestMethod?.MethodName, StringComparer.Ordinal)];
}

#if XUNIT4
/// <summary>Version 4 orders the methods of a class first.</summary>
public sealed class MethodsByName : ITestMethodOrderer
{
    public IReadOnlyCollection<TTestMethod?> OrderTestMethods<TTestMethod>(IReadOnlyCollection<TTestMethod?> testMethods)
        where TTestMethod : notnull, ITestMethod => [.. testMethods.OrderBy(m => m?.MethodName, StringComparer.Ordinal)];
}
#endif
