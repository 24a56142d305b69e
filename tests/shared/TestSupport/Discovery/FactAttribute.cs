using Xunit.Abstractions;
using Xunit.Sdk;

namespace Armadillo.TestSupport.Discovery;

/// <summary>Takes the place of xUnit's attribute, and skips a test whose <see cref="NeedsAttribute"/> is not met.</summary>
[AttributeUsage(AttributeTargets.Method)]
[XunitTestCaseDiscoverer("Armadillo.TestSupport.Discovery.SkippingFactDiscoverer", "TestSupport")]
public sealed class FactAttribute : Xunit.FactAttribute;

/// <summary>Public, because xUnit creates it by name.</summary>
public sealed class SkippingFactDiscoverer(IMessageSink sink) : FactDiscoverer(sink)
{
    public override IEnumerable<IXunitTestCase> Discover(
        ITestFrameworkDiscoveryOptions discoveryOptions, ITestMethod testMethod, IAttributeInfo factAttribute) =>
        TestSelection.Discover(
            DiagnosticMessageSink, discoveryOptions, testMethod, () => base.Discover(discoveryOptions, testMethod, factAttribute));
}
