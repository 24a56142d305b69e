using Xunit.Abstractions;
using Xunit.Sdk;

namespace Armadillo.TestSupport.Discovery;

internal static class TestSelection
{
    /// <summary>
    /// Returns the cases of a test, with the traits of its tier. There are none for a repetition, because a skipped test fails CI, and
    /// there is one skipped case if a need is not met.
    /// </summary>
    public static List<IXunitTestCase> Discover(
        IMessageSink sink, ITestFrameworkDiscoveryOptions options, ITestMethod test, Func<IEnumerable<IXunitTestCase>> discoverCases)
    {
        var marks = new TestMarks(test.TestClass.Class.ToRuntimeType(), test.Method.ToRuntimeMethod());
        if (marks.IsRepetition && !Matrix.IsRequested)
        {
            return [];
        }

        List<IXunitTestCase> cases = Prerequisites.DescribeMissing(marks.Needs) is { } reason
            ? [new XunitSkippedDataRowTestCase(sink, options.MethodDisplayOrDefault(), TestMethodDisplayOptions.None, test, reason)]
            : [.. discoverCases()];
        foreach (var testCase in cases)
        {
            testCase.Traits["Tier"] = [marks.IsBasic ? "Basic" : "Extended"];
            testCase.Traits["Speed"] = [marks.IsSlow ? "Slow" : "Normal"];
        }

        return cases;
    }
}
