using System.Reflection;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Runs;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Fixtures;

/// <summary>
/// Refuses a fixture to a second test of MSTest's plain <c>[TestClass]</c>, after which nothing resets the data. The core asks MSTest
/// itself, because a project with only such classes never loads the adapter.
/// </summary>
internal sealed class PlainTestCheck(string fixture)
{
    private const string ContextType = "Microsoft.VisualStudio.TestTools.UnitTesting.TestContext";

    /// <summary>Null with other frameworks, and with the oldest supported versions of MSTest, which lack this public property.</summary>
    private static readonly Lazy<PropertyInfo?> _currentContext = new(static () => AppDomain.CurrentDomain.GetAssemblies()
        .FirstOrDefault(assembly => assembly.GetName().Name == "MSTest.TestFramework.Extensions")
        ?.GetType(ContextType)?.GetProperty("Current"));

    private string? _firstTest;

    /// <summary>Call this when code that no adapter knows uses servers that no code has reset.</summary>
    /// <exception cref="InvalidOperationException">Another test has used them before; the message has the line to write.</exception>
    public void ThrowIfSecondTest(TestBed testBed)
    {
        if (testBed.SharesData || HookBoundary.Get("ask MSTest for the running test", FindTest, fallback: null) is not { } test)
        {
            return;
        }

        var first = Interlocked.CompareExchange(ref _firstTest, test, null) ?? test;
        if (first != test && SetUpData.Of(testBed).IsReset(testBed))
        {
            throw new InvalidOperationException(
                $"{fixture} was not reset after {first}, because its class has a plain [TestClass]. Replace that with [TopologyTests] "
                + "(package Armadillo.Testing.MSTest), and make the class partial. If the tests are meant to share their data, "
                + "add this to the fixture: public override bool TestsShareData => true;");
        }
    }

    /// <returns>Null outside of tests, as in <c>[ClassInitialize]</c>.</returns>
    private static string? FindTest()
    {
        var context = _currentContext.Value?.GetValue(null);
        if (context?.GetType().GetProperty("Properties")?.GetValue(context) is not IDictionary<string, object?> properties)
        {
            return null;
        }

        return properties.TryGetValue("TestName", out var name) ? $"{properties["FullyQualifiedTestClassName"]}.{name}" : null;
    }
}
