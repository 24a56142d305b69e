using System.Xml.Linq;

namespace Armadillo.Testing.SuiteRuns;

/// <summary>The results of a run as the test platform writes them.</summary>
internal static class TrxFile
{
    private static readonly XNamespace Trx = "http://microsoft.com/schemas/VisualStudio/TeamTest/2010";

    /// <summary>Every result by class and test without their namespace, for example <c>Passing.First</c>; rows of a theory with their arguments.</summary>
    public static IReadOnlyDictionary<string, SuiteResult> Read(string path)
    {
        var document = XDocument.Load(path);
        var classes = document.Descendants(Trx + "UnitTest").ToDictionary(
            test => test.Attribute("id")!.Value, test => test.Element(Trx + "TestMethod")!.Attribute("className")!.Value);
        return document.Descendants(Trx + "UnitTestResult").ToDictionary(
            result => GetName(classes[result.Attribute("testId")!.Value], result.Attribute("testName")!.Value),
            result => new SuiteResult(
                result.Attribute("outcome")!.Value,
                // The Microsoft testing platform writes the reason of a skip to the trace.
                (result.Descendants(Trx + "Message").FirstOrDefault() ?? result.Descendants(Trx + "DebugTrace").FirstOrDefault())?.Value ?? "",
                result.Descendants(Trx + "StdOut").FirstOrDefault()?.Value ?? "",
                [.. GetAttachments(result).Select(file => Path.GetFileName(file))]));
    }

    // Test adapters attach files either to the result or through a data collector.
    private static IEnumerable<string> GetAttachments(XElement result) =>
        result.Descendants(Trx + "ResultFile").Select(file => file.Attribute("path")!.Value)
            .Concat(result.Descendants(Trx + "UriAttachment").Elements(Trx + "A").Select(link => link.Attribute("href")!.Value));

    // Frameworks differ in whether a test's name includes its class and namespace.
    private static string GetName(string className, string testName)
    {
        var simple = className[(className.LastIndexOf('.') + 1)..];
        var argumentsStart = testName.IndexOf('(', StringComparison.Ordinal);
        var method = argumentsStart < 0 ? testName : testName[..argumentsStart];
        return $"{simple}.{method[(method.LastIndexOf('.') + 1)..]}{(argumentsStart < 0 ? "" : testName[argumentsStart..])}";
    }
}
