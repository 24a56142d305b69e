using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Specs;

/// <summary>The placeholders in the texts of a <see cref="ServerSpec"/>.</summary>
internal static partial class Placeholders
{
    private const string Port = "port";

    private static readonly Dictionary<string, Func<InstanceDirectories, string>> DirectoryPlaceholders = new(StringComparer.Ordinal)
    {
        ["data"] = static directories => directories.Data,
        ["temp"] = static directories => directories.Temporary,
        ["directory"] = static directories => directories.Root,
    };

    /// <summary>Returns the ports that the texts ask for; the one without a name comes first.</summary>
    /// <exception cref="SpecException">A placeholder is unknown.</exception>
    public static IReadOnlyList<PortSpec> FindPorts(string subject, IReadOnlyList<string> texts)
    {
        var unknown = FindProblems(texts).ToList();
        if (unknown.Count > 0)
        {
            throw new SpecException(subject, unknown);
        }

        return [.. FindAll(texts).Where(match => match.Groups["kind"].Value == Port).Select(GetPortName).Distinct(StringComparer.Ordinal)
            .OrderBy(name => name != PortSpec.Main.Name).Select(name => new PortSpec(name))];
    }

    /// <summary>Returns a sentence for each unknown placeholder.</summary>
    public static IEnumerable<string> FindProblems(IReadOnlyList<string> texts) => FindAll(texts)
        .Where(match => !match.Groups["name"].Success && match.Groups["kind"].Value != Port && !DirectoryPlaceholders.ContainsKey(match.Groups["kind"].Value))
        .Select(match => $"{match.Value} is not a placeholder. Use {{port}}, {{port:NAME}}, {{data}}, {{temp}} or {{directory}}, or write {{{match.Value}}} for the text itself.")
        .Distinct(StringComparer.Ordinal);

    /// <summary>Returns the other servers that the texts refer to, as in <c>{db:url}</c>.</summary>
    public static IReadOnlyList<ServerReference> FindReferences(IReadOnlyList<string> texts) =>
        [.. FindAll(texts).Where(IsReference).Select(ToReference).Distinct()];

    /// <summary>Replaces the placeholders by an instance's ports and directories.</summary>
    public static string Fill(string text, InstanceAllocation instance) => Fill(text, instance, [instance]);

    /// <summary>Replaces the placeholders by the ports and directories of the instance that is planned, and by what other servers offer.</summary>
    public static string Fill(string text, PlanContext context) => Fill(text, context.Self, context.Instances);

    /// <summary>Replaces the placeholders for directories, and leaves everything else in braces as it is.</summary>
    public static string FillDirectories(string text, InstanceDirectories directories) =>
        PlaceholderText.Fill(text, DirectoryPlaceholders.ToDictionary(entry => entry.Key, entry => entry.Value(directories)));

    /// <summary>Replaces the placeholders that name a server of the topology, and leaves everything else in braces as it is.</summary>
    public static string FillReferences(string text, PlanContext context) => Pattern().Replace(
        text, match => NamesServer(match, context.Instances) ? Fill(match, context.Self, context.Instances) : match.Value);

    private static string Fill(string text, InstanceAllocation instance, IReadOnlyList<InstanceAllocation> instances) =>
        Pattern().Replace(text, match => Fill(match, instance, instances));

    private static string Fill(Match match, InstanceAllocation instance, IReadOnlyList<InstanceAllocation> instances)
    {
        if (match.Groups["other"].Success && !NamesServer(match, instances))
        {
            // Text such as the log format {Timestamp:HH}. It needs no escape, so double braces around it are text, too.
            return match.Value;
        }

        if (IsEscaped(match))
        {
            return match.Value[1..^1];
        }

        if (IsReference(match))
        {
            return ToReference(match).Resolve(instances);
        }

        return match.Groups["kind"].Value == Port
            ? instance.GetPort(GetPortName(match)).ToString(CultureInfo.InvariantCulture)
            : DirectoryPlaceholders[match.Groups["kind"].Value](instance.Directories);
    }

    private static bool NamesServer(Match match, IReadOnlyList<InstanceAllocation> instances) =>
        IsReference(match) && ToReference(match).FindServer(instances.Select(instance => instance.Name)) is not null;

    private static ServerReference ToReference(Match match) => new(match.Groups["kind"].Value, match.Groups["name"].Value);

    private static IEnumerable<Match> FindAll(IReadOnlyList<string> texts) => texts.SelectMany(text => Pattern().Matches(text)).Where(match => !IsEscaped(match));

    private static bool IsEscaped(Match match) => match.Value.StartsWith("{{", StringComparison.Ordinal);

    private static bool IsReference(Match match) => match.Groups["name"].Success && match.Groups["kind"].Value != Port;

    private static string GetPortName(Match match) => match.Groups["name"] is { Success: true } name ? name.Value : PortSpec.Main.Name;

    /// <summary>The group <c>other</c> is a placeholder only when it names a server.</summary>
    [GeneratedRegex(
        """
        \{(?<escape>\{)?
        (?: (?<kind>[a-z]+|[a-z][\w-]*(?=:)) (?::(?<name>[\w-]+))?
          | (?<other> (?<kind>[^{}:\r\n]+) : (?<name>[A-Za-z_][\w.-]*) ) )
        \}(?(escape)\})
        """,
        RegexOptions.CultureInvariant | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Pattern();
}
