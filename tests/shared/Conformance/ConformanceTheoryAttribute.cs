using Xunit.Abstractions;
using Xunit.Sdk;

namespace Armadillo.Conformance;

/// <summary>Marks a theory that reads <see cref="ConformanceData"/>. It is discovered only when the environment variable is set.</summary>
[AttributeUsage(AttributeTargets.Method)]
[XunitTestCaseDiscoverer($"Armadillo.Conformance.{nameof(ConformanceTheoryDiscoverer)}", TestAssembly.Name)]
internal sealed class ConformanceTheoryAttribute : global::Xunit.TheoryAttribute
{
    /// <summary>A file that the folder need not have. Without it, the test is not discovered.</summary>
    public string? OptionalFile { get; set; }
}

/// <summary>Leaves the test out instead of skipping it, because a skipped test fails CI.</summary>
internal sealed class ConformanceTheoryDiscoverer(IMessageSink diagnostics) : TheoryDiscoverer(diagnostics)
{
    public override IEnumerable<IXunitTestCase> Discover(
        ITestFrameworkDiscoveryOptions discoveryOptions, ITestMethod testMethod, IAttributeInfo theoryAttribute) =>
        ConformanceData.CanRun(testMethod, theoryAttribute) ? base.Discover(discoveryOptions, testMethod, theoryAttribute) : [];
}
