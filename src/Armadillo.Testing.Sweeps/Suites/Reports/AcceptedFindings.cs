using System.Text.Json;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>The findings that a team has reviewed, and that do not fail the sweep of its suite.</summary>
internal sealed class AcceptedFindings
{
    public const string FileName = "accepted-findings.json";

    private readonly Dictionary<AcceptedFinding, EntryRoute> _routes;

    /// <summary>The routes and pairs on which each entry has accepted a finding.</summary>
    private readonly Dictionary<AcceptedFinding, SortedSet<string>> _covered = [];

    public AcceptedFindings(string path, IReadOnlyList<AcceptedFinding> entries)
    {
        (FilePath, Entries) = (path, entries);
        _routes = entries.Distinct().ToDictionary(entry => entry, entry => new EntryRoute(entry.Route));
    }

    public string FilePath { get; }

    /// <summary>The entries in the order of the file. Those without a reason accept nothing.</summary>
    public IReadOnlyList<AcceptedFinding> Entries { get; }

    public IEnumerable<AcceptedFinding> Unused => Entries.Where(entry => entry.HasReason && !_covered.ContainsKey(entry));

    /// <param name="configuredPath">The file; null for the one in the folder of the test project, which need not exist.</param>
    /// <param name="mayBeMissing">Whether the run creates the configured file.</param>
    /// <exception cref="ConfigurationException">The file cannot be read, or an entry has an unknown sweep.</exception>
    public static AcceptedFindings Load(string? configuredPath, bool mayBeMissing = false)
    {
        var path = configuredPath ?? Path.Combine(FindProjectDirectory(), FileName);
        if ((configuredPath is null || mayBeMissing) && !File.Exists(path))
        {
            return new AcceptedFindings(path, []);
        }

        var entries = Read(path);
        var problems = entries.Index().Where(entry => entry.Item.Sweep is not (SweepKinds.Races or SweepKinds.LostResponses))
            .Where(entry => !entry.Item.IsForUnsweptRoute)
            .Select(entry => $"Entry {entry.Index + 1} of {path} has the sweep '{entry.Item.Sweep}'; "
                + $"it must be {SweepKinds.Races} or {SweepKinds.LostResponses}.")
            .ToList();
        if (problems.Count > 0)
        {
            throw new ConfigurationException(problems);
        }

        return new AcceptedFindings(path, entries);
    }

    /// <summary>Returns the text to paste into the file.</summary>
    public static string Format(AcceptedFinding entry) => AcceptedFile.Format(entry);

    public EntryRoute GetRoute(AcceptedFinding entry) => _routes[entry];

    /// <summary>Returns the routes and pairs on which an entry has accepted a finding.</summary>
    public IReadOnlyCollection<string> ListCovered(AcceptedFinding entry) => _covered.GetValueOrDefault(entry) ?? [];

    /// <summary>Returns whether the file has an entry for a finding, with or without a reason.</summary>
    public bool Contains(AcceptedFinding finding) => Find(finding, alsoDescribes: null).Any();

    /// <summary>Returns the entry that accepts a finding, and notes that it is needed; null for none.</summary>
    /// <param name="finding">The finding.</param>
    /// <param name="alsoDescribes">Returns whether a text in the words of an earlier release describes it.</param>
    public AcceptedFinding? Use(AcceptedFinding finding, Predicate<string>? alsoDescribes = null)
    {
        var matching = Find(finding, alsoDescribes).Where(entry => entry.HasReason).ToList();
        foreach (var entry in matching)
        {
            _covered.TryAdd(entry, new SortedSet<string>(StringComparer.Ordinal));
            _covered[entry].Add(finding.Route);
        }

        // The reason that was given for this very route says more than one for many.
        return matching.MinBy(entry => _routes[entry].HasWildcard);
    }

    private static List<AcceptedFinding> Read(string path)
    {
        try
        {
            // A stored file must open even if its comments and reasons are in a code page.
            return new AcceptedFile(File.ReadAllText(path)).ReadEntries();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            throw new ConfigurationException(
                [$"{path} must be a JSON array of objects with route, sweep, finding and reason. It cannot be read: {e.Message}"]);
        }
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

    private IEnumerable<AcceptedFinding> Find(AcceptedFinding finding, Predicate<string>? alsoDescribes) =>
        Entries.Where(entry => entry.Sweep == finding.Sweep && _routes[entry].Names(finding.Route))
            .Where(entry => entry.Finding.Equals(finding.Finding.Trim(), StringComparison.OrdinalIgnoreCase)
                || alsoDescribes?.Invoke(entry.Finding) == true);
}
