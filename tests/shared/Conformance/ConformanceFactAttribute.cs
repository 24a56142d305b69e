using Xunit.Abstractions;
using Xunit.Sdk;

namespace Armadillo.Conformance;

/// <summary>Marks a fact that reads <see cref="ConformanceData"/>. It is discovered only when the environment variable is set.</summary>
[AttributeUsage(AttributeTargets.Method)]
[XunitTestCaseDiscoverer($"Armadillo.Conformance.{nameof(ConformanceFactDiscoverer)}", TestAssembly.Name)]
internal sealed class ConformanceFactAttribute : global::Xunit.FactAttribute
{
    /// <summary>A file that the folder need not have. Without it, the test is not discovered.</summary>
    public string? OptionalFile { get; set; }
}

/// <summary>Leaves the test out instead of skipping it, because a skipped test fails CI.</summary>
internal sealed class ConformanceFactDiscoverer(IMessageSink diagnostics) : FactDiscoverer(diagnostics)
{
    public override IEnumerable<IXunitTestCase> Discover(
        ITestFrameworkDiscoveryOptions discoveryOptions, ITestMethod testMethod, IAttributeInfo factAttribute) =>
        ConformanceData.CanRun(testMethod, factAttribute) ? base.Discover(discoveryOptions, testMethod, factAttribute) : [];
}
