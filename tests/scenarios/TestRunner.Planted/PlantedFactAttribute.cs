using Xunit.Abstractions;
using Xunit.Sdk;

namespace TestRunner.Planted;

/// <summary>Marks the test <c>fact</c>, which is skipped or not discovered at all when its plan says so.</summary>
[XunitTestCaseDiscoverer("TestRunner.Planted.PlantedFactDiscoverer", "TestRunner.Planted")]
public sealed class PlantedFactAttribute : FactAttribute
{
    public PlantedFactAttribute() => Skip = Plan.GetNext("fact") == "skip" ? "planted skip" : null;
}

public sealed class PlantedFactDiscoverer(IMessageSink diagnostics) : FactDiscoverer(diagnostics)
{
    public override IEnumerable<IXunitTestCase> Discover(
        ITestFrameworkDiscoveryOptions discoveryOptions, ITestMethod testMethod, IAttributeInfo factAttribute) =>
        Plan.GetNext("fact") == "vanish" ? [] : base.Discover(discoveryOptions, testMethod, factAttribute);
}
