using Xunit.Abstractions;
using Xunit.Sdk;

namespace Armadillo.TestSupport.Discovery;

/// <summary>Takes the place of xUnit's attribute, and skips a test whose <see cref="NeedsAttribute"/> is not met.</summary>
[AttributeUsage(AttributeTargets.Method)]
[XunitTestCaseDiscoverer("Armadillo.TestSupport.Discovery.SkippingTheoryDiscoverer", "TestSupport")]
public sealed class TheoryAttribute : Xunit.TheoryAttribute;

/// <summary>Public, because xUnit creates it by name.</summary>
public sealed class SkippingTheoryDiscoverer(IMessageSink sink) : TheoryDiscoverer(sink)
{
    public override IEnumerable<IXunitTestCase> Discover(
        ITestFrameworkDiscoveryOptions discoveryOptions, ITestMethod testMethod, IAttributeInfo theoryAttribute) =>
        TestSelection.Discover(
            DiagnosticMessageSink, discoveryOptions, testMethod, () => base.Discover(discoveryOptions, testMethod, theoryAttribute));
}
