namespace Armadillo.Testing.SuiteRuns;

/// <summary>One run of a scenario project as a user would run it, and what it reported. A class fixture; derive from it with the project's name.</summary>
public abstract class SuiteRun(string project, params IReadOnlyList<string> arguments) : IAsyncLifetime
{
    /// <summary>Leaves out the scenarios that have a run of their own.</summary>
    protected const string MainScenarios = "FullyQualifiedName!~Debugged&FullyQualifiedName!~.Pools.&FullyQualifiedName!~.Habits.";

    private static readonly TimeSpan RunTimeout = TimeSpan.FromMinutes(5);

    /// <summary>Contains a root directory for each scenario, named after it.</summary>
    public string Root { get; } = Directory.CreateTempSubdirectory("armadillo-suite-").FullName;

    /// <summary>The summary of the run, which runs as on GitHub Actions.</summary>
    public string SummaryPath => Path.Combine(Root, "summary.md");

    /// <summary>What runs the tests. Default: <c>dotnet test</c>.</summary>
    public virtual TestPlatform Platform => TestPlatform.VSTest;

    /// <summary>Which tests run. Default: all.</summary>
    protected virtual string? Filter => null;

    /// <summary>Additional environment variables. Default: none.</summary>
    protected virtual IReadOnlyDictionary<string, string> Variables { get; } = new Dictionary<string, string>();

    /// <summary>What the run wrote.</summary>
    public string Output { get; private set; } = "";

    /// <summary>How it ended.</summary>
    public int ExitCode { get; private set; }

    /// <summary>Every result by class and test, for example <c>Passing.First</c>.</summary>
    public IReadOnlyDictionary<string, SuiteResult> Results { get; private set; } = new Dictionary<string, SuiteResult>();

    public async Task InitializeAsync()
    {
        string[] filter = Filter is null ? [] : ["--filter", Filter];
        (string, string)[] variables =
            [("GITHUB_ACTIONS", "true"), ("GITHUB_STEP_SUMMARY", SummaryPath), .. Variables.Select(v => (v.Key, v.Value))];
        using var command = TestCommand.Start(Platform, project, Root, [.. Platform.Report, .. filter, .. arguments], variables);
        (ExitCode, Output) = await command.WaitAsync(RunTimeout);
        Results = TrxFile.Read(Path.Combine(Root, "run.trx"));
    }

    public Task DisposeAsync()
    {
        Directory.Delete(Root, recursive: true);
        return Task.CompletedTask;
    }

    /// <summary>The result of one test.</summary>
    public SuiteResult this[string test] => Results.TryGetValue(test, out var result)
        ? result
        : throw new KeyNotFoundException($"No test '{test}' ran. There were: {string.Join(", ", Results.Keys.Order(StringComparer.Ordinal))}.\n{Output}");

    /// <summary>The results of the tests whose names start with the prefix, ordered by name.</summary>
    public IEnumerable<SuiteResult> GetResults(string prefix) =>
        Results.Where(r => r.Key.StartsWith(prefix, StringComparison.Ordinal)).OrderBy(r => r.Key, StringComparer.Ordinal).Select(r => r.Value);

    /// <summary>The outcomes of these tests.</summary>
    public IEnumerable<string> GetOutcomes(string prefix) => GetResults(prefix).Select(r => r.Outcome);

    /// <summary>The server processes that these tests logged.</summary>
    public IEnumerable<string> GetServerProcesses(string prefix) => GetResults(prefix)
        .SelectMany(r => r.Output.Split('\n')).Where(l => l.StartsWith("process pid ", StringComparison.Ordinal)).Select(l => l.Trim()).Distinct();

    /// <summary>The directories that a scenario's topologies left behind.</summary>
    public IReadOnlyList<string> GetLeftoverDirectories(string scenario) => Directory.GetDirectories(Path.Combine(Root, scenario));

    /// <summary>Returns why each directory of a scenario was kept.</summary>
    public IEnumerable<string> GetKeepReasons(string scenario) =>
        GetLeftoverDirectories(scenario).Select(directory => File.ReadLines(Path.Combine(directory, ".owner")).Last());

    /// <summary>Command lines of the processes that belong to a run in that directory.</summary>
    public static IReadOnlyList<string> GetCommandLines(string root) =>
        [.. Directory.EnumerateDirectories("/proc").Select(p => ReadText(p, "cmdline")).Where(c => c.Contains(root, StringComparison.Ordinal))];

    /// <summary>Whether any process that a run in that directory has started is still alive, including its test host and guardian.</summary>
    public static bool IsAnythingRunning(string root) => Directory.EnumerateDirectories("/proc")
        .Any(p => ReadText(p, "cmdline").Contains(root, StringComparison.Ordinal) || ReadText(p, "environ").Contains(root, StringComparison.Ordinal));

    private static string ReadText(string process, string file)
    {
        try
        {
            var path = Path.Combine(process, file);
            return File.Exists(path) ? File.ReadAllText(path).Replace('\0', ' ') : "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
