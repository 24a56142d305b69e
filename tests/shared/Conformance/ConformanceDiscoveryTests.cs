using Xunit.Sdk;

namespace Armadillo.Conformance;

public sealed class ConformanceDiscoveryTests
{
    // xUnit silently drops the tests of a discoverer that it cannot find, which would look like an unset variable.
    [Theory]
    [InlineData(typeof(ConformanceFactAttribute), typeof(ConformanceFactDiscoverer))]
    [InlineData(typeof(ConformanceTheoryAttribute), typeof(ConformanceTheoryDiscoverer))]
    public void An_attribute_names_its_discoverer_in_this_assembly(Type attribute, Type discoverer)
    {
        var reference = attribute.GetCustomAttributesData().Single(data => data.AttributeType == typeof(XunitTestCaseDiscovererAttribute));

        Assert.Equal(
            [discoverer.FullName, discoverer.Assembly.GetName().Name],
            reference.ConstructorArguments.Select(a => (string?)a.Value));
    }
}
