using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>One entry of the file of accepted findings.</summary>
/// <param name="Route">The route, or two routes joined by <c> + </c>.</param>
/// <param name="Sweep"><c>races</c> or <c>lost-responses</c>.</param>
/// <param name="Finding">What <see cref="FindingSignature"/> says about it.</param>
/// <param name="Reason">Why the team accepts it.</param>
internal sealed record AcceptedFinding(string Route, string Sweep, string Finding, string Reason = "")
{
    /// <summary>Returns whether it is about a route or a pair. An entry without a variant is about all variants of its pattern.</summary>
    public bool Names(string route) => Route == route || Route == RouteNames.RemoveVariants(route);
}

/// <summary>The findings that a team has reviewed, and that do not fail the sweep of its suite.</summary>
internal sealed class AcceptedFindings
{
    public const string FileName = "accepted-findings.json";

    private static readonly JsonSerializerOptions _json = new(JsonSerializerDefaults.Web)
    {
        AllowDuplicateProperties = false,
        AllowTrailingCommas = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        ReadCommentHandling = JsonCommentHandling.Skip,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    };

    private readonly HashSet<AcceptedFinding> _used = [];

    private AcceptedFindings(string path, List<AcceptedFinding> entries) => (FilePath, Entries) = (path, entries);

    public string FilePath { get; }

    public IReadOnlyList<AcceptedFinding> Entries { get; }

    public IEnumerable<AcceptedFinding> Unused => Entries.Where(entry => !_used.Contains(entry));

    /// <param name="configuredPath">The file; null for the one in the folder of the test project, which need not exist.</param>
    /// <exception cref="ConfigurationException">The file cannot be read, or an entry has no reason.</exception>
    public static AcceptedFindings Load(string? configuredPath)
    {
        var path = configuredPath ?? Path.Combine(FindProjectDirectory(), FileName);
        if (configuredPath is null && !File.Exists(path))
        {
            return new AcceptedFindings(path, []);
        }

        try
        {
            var text = File.ReadAllText(path);
            var entries = string.IsNullOrWhiteSpace(text) ? [] : JsonSerializer.Deserialize<List<AcceptedFinding?>>(text, _json) ?? [];
            if (entries.FindIndex(entry => string.IsNullOrWhiteSpace(entry?.Reason)) is >= 0 and var index)
            {
                throw new ConfigurationException([$"Entry {index + 1} of {path} has no reason. Say why the finding is acceptable."]);
            }

            return new AcceptedFindings(path, entries!);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            throw new ConfigurationException(
                [$"{path} must be a JSON array of objects with route, sweep, finding and reason. It cannot be read: {e.Message}"]);
        }
    }

    /// <summary>Returns the text to paste into the file.</summary>
    public static string Format(AcceptedFinding entry) => JsonSerializer.Serialize(entry, _json);

    /// <summary>Returns the entry that accepts a finding, and notes that it is needed; null for none.</summary>
    public AcceptedFinding? Use(AcceptedFinding finding)
    {
        var matching = Entries
            .Where(entry => entry.Names(finding.Route) && entry.Sweep == finding.Sweep && entry.Finding == finding.Finding).ToList();
        _used.UnionWith(matching);
        return matching.FirstOrDefault();
    }

    private static string FindProjectDirectory()
    {
        for (var directory = new DirectoryInfo(AppContext.BaseDirectory); directory is not null; directory = directory.Parent)
        {
            if (File.Exists(Path.Combine(directory.FullName, FileName)) || directory.EnumerateFiles("*.??proj").Any())
            {
                return directory.FullName;
            }
        }

        return AppContext.BaseDirectory;
    }
}
