using System.Reflection;
using Xunit;
using Xunit.v3;

namespace Armadillo.Testing.XunitV3.ScopedScenarios;

/// <summary>A custom test framework, which the library must keep. It logs that it runs.</summary>
public sealed class OwnFramework : XunitTestFramework
{
    protected override ITestFrameworkExecutor CreateExecutor(Assembly assembly)
    {
        TestContext.Current.SendDiagnosticMessage("the user's own framework runs the tests");
        return base.CreateExecutor(assembly);
    }
}
