using System.Xml.Linq;

namespace Armadillo.Testing.TestAdapter;

/// <summary>Reads the settings that the runner has merged from its command line and the user's file.</summary>
internal static class RunSettings
{
    /// <summary>Returns whether the runner has a console on which the standard output of the test host does not appear.</summary>
    public static bool HideTestHostOutput(string? xml)
    {
        if (string.IsNullOrEmpty(xml))
        {
            return false;
        }

        var settings = XElement.Parse(xml);
        var configuration = Find(settings, "RunConfiguration").FirstOrDefault();
        if (HasValue(configuration, "CaptureStandardOutput", "false"))
        {
            return false;
        }

        // MSBuild's logger shows the output. It would also turn a warning into one of the build, which -warnaserror lets fail.
        if (FindLogger(settings, "Microsoft.TestPlatform.MSBuildLogger", "/MSBuildLogger/") is not null)
        {
            return false;
        }

        if (FindLogger(settings, "Console", "/ConsoleLogger/") is not { } console)
        {
            return false;
        }

        var isVerbose = HasValue(console, "Verbosity", "normal") || HasValue(console, "Verbosity", "detailed");
        return !isVerbose || HasValue(configuration, "ForwardStandardOutput", "false");
    }

    private static XElement? FindLogger(XElement settings, string name, string partOfUri) => Find(settings, "Logger").FirstOrDefault(
        logger => logger.Attributes().Any(
            attribute => AreEqual(attribute.Value, name) || attribute.Value.Contains(partOfUri, StringComparison.OrdinalIgnoreCase)));

    private static bool HasValue(XElement? parent, string name, string value) =>
        parent is not null && Find(parent, name).Any(element => AreEqual(element.Value.Trim(), value));

    private static IEnumerable<XElement> Find(XElement parent, string name) =>
        parent.Descendants().Where(element => AreEqual(element.Name.LocalName, name));

    private static bool AreEqual(string first, string second) => first.Equals(second, StringComparison.OrdinalIgnoreCase);
}
