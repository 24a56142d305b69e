using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Armadillo.TestSupport.Discovery;

internal static class UnmetNeeds
{
    /// <summary>Returns one skipped test case; null when the test has what it needs.</summary>
    public static IEnumerable<IXunitTestCase>? CreateSkippedTest(
        IMessageSink sink, ITestFrameworkDiscoveryOptions options, ITestMethod test)
    {
        var type = test.TestClass.Class.ToRuntimeType();
        var ofAssembly = type.Assembly.GetCustomAttributes<NeedsAttribute>()
            .Where(needs => type.FullName!.Contains(needs.In, StringComparison.Ordinal));
        var all = test.Method.ToRuntimeMethod().GetCustomAttributes<NeedsAttribute>()
            .Concat(type.GetCustomAttributes<NeedsAttribute>())
            .Concat(ofAssembly);
        if (Prerequisites.DescribeMissing(all.SelectMany(needs => needs.Prerequisites)) is not { } reason)
        {
            return null;
        }

        return [new XunitSkippedDataRowTestCase(sink, options.MethodDisplayOrDefault(), TestMethodDisplayOptions.None, test, reason)];
    }
}
