using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Armadillo.TestSupport.Discovery;

internal static class TestSelection
{
    /// <summary>
    /// Returns what takes the place of a test that does not run: nothing for a repetition, because a skipped test fails CI, and one
    /// skipped test case if a need is not met. Returns null for a test that runs.
    /// </summary>
    public static IEnumerable<IXunitTestCase>? FindReplacement(
        IMessageSink sink, ITestFrameworkDiscoveryOptions options, ITestMethod test)
    {
        var type = test.TestClass.Class.ToRuntimeType();
        var method = test.Method.ToRuntimeMethod();
        if (!Matrix.IsRequested && (method.IsDefined(typeof(MatrixOnlyAttribute)) || type.IsDefined(typeof(MatrixOnlyAttribute))))
        {
            return [];
        }

        var ofAssembly = type.Assembly.GetCustomAttributes<NeedsAttribute>()
            .Where(needs => type.FullName!.Contains(needs.In, StringComparison.Ordinal));
        var all = method.GetCustomAttributes<NeedsAttribute>()
            .Concat(type.GetCustomAttributes<NeedsAttribute>())
            .Concat(ofAssembly);
        if (Prerequisites.DescribeMissing(all.SelectMany(needs => needs.Prerequisites)) is not { } reason)
        {
            return null;
        }

        return [new XunitSkippedDataRowTestCase(sink, options.MethodDisplayOrDefault(), TestMethodDisplayOptions.None, test, reason)];
    }
}
