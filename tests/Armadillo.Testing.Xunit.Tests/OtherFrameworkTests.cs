using System.Reflection;
using System.Reflection.Emit;
using Armadillo.Testing.Xunit.Framework;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Armadillo.Testing.Xunit.Tests;

/// <summary>An assembly has a second attribute that names a test framework, such as one that a package generates.</summary>
public sealed class OtherFrameworkTests
{
    [Fact]
    public void The_framework_of_the_other_attribute_is_wrapped()
    {
        var assembly = AssemblyBuilder.DefineDynamicAssembly(new AssemblyName("TwoFrameworks"), AssemblyBuilderAccess.Run);
        assembly.SetCustomAttribute(new(typeof(ArmadilloTestFrameworkAttribute).GetConstructor([])!, []));
        assembly.SetCustomAttribute(new(
            typeof(TestFrameworkAttribute).GetConstructor([typeof(string), typeof(string)])!,
            [typeof(OtherFramework).FullName, typeof(OtherFramework).Assembly.GetName().Name]));
        using var framework = new ScopingFramework(new NullMessageSink());

        var error = Assert.Throws<NotSupportedException>(() => framework.GetDiscoverer(Reflector.Wrap(assembly)));

        Assert.Equal(nameof(OtherFramework), error.Message);
    }

    internal sealed class OtherFramework(IMessageSink messageSink) : XunitTestFramework(messageSink)
    {
        protected override ITestFrameworkDiscoverer CreateDiscoverer(IAssemblyInfo assemblyInfo) =>
            throw new NotSupportedException(nameof(OtherFramework));
    }
}
