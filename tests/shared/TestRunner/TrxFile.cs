using System.Globalization;
using System.Xml;
using System.Xml.Linq;

namespace TestRunner;

/// <summary>The results of a run as the test platform writes them.</summary>
/// <param name="Results">The tests that have ended.</param>
/// <param name="Error">The first line of an error that belongs to no test.</param>
internal sealed record TrxFile(IReadOnlyList<TestResult> Results, string? Error)
{
    private static readonly XNamespace _trx = "http://microsoft.com/schemas/VisualStudio/TeamTest/2010";

    /// <summary>The platform also records the standard error of the test host as errors, so only these count.</summary>
    private static readonly string[] _runErrors = ["The active test run was aborted", "Cleanup Failure", "Catastrophic failure"];

    public static TrxFile Read(string path)
    {
        XDocument document;
        try
        {
            document = XDocument.Load(path);
        }
        catch (XmlException e)
        {
            return new TrxFile([], $"the results are incomplete: {e.Message}");
        }

        var methods = document.Descendants(_trx + "UnitTest").ToLookup(test => (string?)test.Attribute("id"), ReadMethod);
        var results = document.Descendants(_trx + "UnitTestResult")
            .Select(result => ReadResult(result, methods[(string?)result.Attribute("testId")].First()));
        var error = document.Descendants(_trx + "RunInfo").Where(info => (string?)info.Attribute("outcome") == "Error")
            .Select(info => info.Value.Trim().Split('\n')[0])
            .FirstOrDefault(line => _runErrors.Any(text => line.Contains(text, StringComparison.Ordinal)));
        return new TrxFile([.. results.OrderBy(result => result.Name, StringComparer.Ordinal)], error);
    }

    private static string ReadMethod(XElement test)
    {
        var method = test.Element(_trx + "TestMethod")!;
        return $"{method.Attribute("className")!.Value}.{method.Attribute("name")!.Value}";
    }

    private static TestResult ReadResult(XElement result, string method)
    {
        var outcome = (string?)result.Attribute("outcome") switch
        {
            "Passed" => Outcome.Passed,
            "NotExecuted" => Outcome.Skipped,
            _ => Outcome.Failed,
        };
        return new TestResult(result.Attribute("testName")!.Value, method, outcome, Text("Message"), Text("StackTrace"), Text("StdOut"))
        {
            Duration = TimeSpan.Parse((string?)result.Attribute("duration") ?? "0", CultureInfo.InvariantCulture),
        };

        string Text(string element) => result.Descendants(_trx + element).FirstOrDefault()?.Value ?? "";
    }
}
