using System.Collections.Concurrent;
using System.Globalization;
using System.Text;

namespace Armadillo.Testing.ContinuousIntegration;

/// <summary>
/// What a run tells the CI service that it runs in, on GitHub Actions and GitLab: annotations for failed starts, crashes and findings,
/// and the slowest starts. GitLab shows no annotations from the log of a job.
/// </summary>
internal sealed class CiReport(Func<string, string?> getVariable, Action<string> writeLine, TimeProvider time)
{
    private const int MaxStarts = 10;

    private readonly bool _isGitHub = getVariable("GITHUB_ACTIONS") == "true";
    private readonly bool _isGitLab = getVariable("GITLAB_CI") == "true";
    private readonly ConcurrentQueue<(string Topology, string Server, TimeSpan Duration)> _starts = new();
    private readonly ConcurrentDictionary<string, bool> _annotated = new();
    private readonly ConcurrentDictionary<string, SourceLocation> _findings = new();

    private string? _testAssembly;

    /// <summary>Notes which assembly the tests are in.</summary>
    public void SetTestAssembly(Type testClass) => _testAssembly ??= testClass.Assembly.GetName().Name;

    /// <summary>Remembers a start for the summary.</summary>
    public void AddStart(string topology, string server, TimeSpan duration)
    {
        if (_isGitHub || _isGitLab)
        {
            _starts.Enqueue((topology, server, duration));
        }
    }

    /// <summary>Writes an annotation at the line of the test that failed. Tests that fail for the same reason get one.</summary>
    /// <param name="title">What happened.</param>
    /// <param name="failure">The reason.</param>
    /// <param name="seen">What the test threw; null when it threw nothing.</param>
    /// <param name="testClass">The class of the test.</param>
    /// <param name="method">Name of the test method; null when the whole class failed.</param>
    public void Annotate(string title, Exception failure, Exception? seen, Type testClass, string? method)
    {
        if (_isGitHub && _annotated.TryAdd(failure.Message, true))
        {
            var location = SourceLocation.Find(seen ?? failure, testClass) ?? SourceLocation.Find(testClass, method);
            writeLine(GitHubText.ComposeError(title, failure.Message, location?.GetPathBelow(getVariable("GITHUB_WORKSPACE")), location?.Line));
        }
    }

    /// <summary>Writes an annotation at a line of the application. Findings with the same line and title get one.</summary>
    /// <param name="message">The finding, whose first line becomes the title.</param>
    /// <param name="location">The line.</param>
    public void AnnotateFinding(string message, SourceLocation location)
    {
        var title = message.Split('\n')[0];
        if (_isGitHub && _annotated.TryAdd($"{location} {title}", true))
        {
            writeLine(GitHubText.ComposeError(title, message, location.GetPathBelow(getVariable("GITHUB_WORKSPACE")), location.Line));
        }
    }

    /// <summary>Remembers a finding that was thrown into a test. The test may expect it, so it is annotated only if it fails.</summary>
    public void AddThrownFinding(string message, SourceLocation location)
    {
        if (_isGitHub)
        {
            _findings[message] = location;
        }
    }

    /// <summary>Annotates the findings with which a test has failed. Some frameworks pass on only the text of an exception.</summary>
    public void AnnotateThrownFindings(Exception failure)
    {
        foreach (var (message, location) in _findings)
        {
            if (failure.ToString().Contains(message, StringComparison.Ordinal) && _findings.TryRemove(message, out _))
            {
                AnnotateFinding(message, location);
            }
        }
    }

    /// <summary>Writes the slowest starts.</summary>
    public void WriteSummary()
    {
        var slowest = _starts.OrderByDescending(start => start.Duration).Take(MaxStarts)
            .Select(start => (start.Topology, start.Server, Seconds: start.Duration.TotalSeconds.ToString("0.00", CultureInfo.InvariantCulture))).ToList();
        if (slowest.Count == 0)
        {
            return;
        }

        var assembly = _testAssembly ?? "this run";

        var rows = slowest.Select(
            start => $"| {GitHubText.EscapeCell(start.Topology)} | {GitHubText.EscapeCell(start.Server)} | {start.Seconds} s |\n");
        var title = $"### Slowest starts in {GitHubText.EscapeCell(assembly)}";
        AppendSummary($"{title}\n\n| Topology | Server | Ready after |\n|---|---|---:|\n{string.Concat(rows)}\n");

        if (_isGitLab)
        {
            // The marks of a section that a reader can open and close.
            var name = string.Concat(assembly.Select(c => char.IsAsciiLetterOrDigit(c) ? char.ToLowerInvariant(c) : '_'));
            var section = $"{time.GetUtcNow().ToUnixTimeSeconds()}:armadillo_{name}";
            var text = new StringBuilder($"\e[0Ksection_start:{section}[collapsed=true]\r\e[0KSlowest starts in {assembly}\n");
            slowest.ForEach(start => text.Append(
                CultureInfo.InvariantCulture, $"{start.Seconds,8} s  {RemoveControls(start.Topology)}: {RemoveControls(start.Server)}\n"));
            writeLine($"{text}\e[0Ksection_end:{section}\r\e[0K");
        }
    }

    /// <summary>Adds Markdown to the summary of the job. Only GitHub has one.</summary>
    public void AppendSummary(string markdown)
    {
        if (!_isGitHub || getVariable("GITHUB_STEP_SUMMARY") is not { Length: > 0 } path)
        {
            return;
        }

        try
        {
            File.AppendAllText(path, markdown);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            writeLine($"The summary for GitHub could not be written: {e.Message}");
        }
    }

    private static string RemoveControls(string text) => string.Concat(text.Where(c => !char.IsControl(c)));
}

/// <summary>Texts for GitHub Actions, in which everything that a user or a server wrote stays text.</summary>
internal static class GitHubText
{
    /// <summary>Composes the command that shows an error at a line of a file.</summary>
    public static string ComposeError(string title, string message, string? file, int? line)
    {
        var place = file is null ? "" : string.Create(CultureInfo.InvariantCulture, $"file={EscapeProperty(file)},line={line ?? 1},");
        return $"::error {place}title={EscapeProperty(title)}::{EscapeMessage(message)}";
    }

    /// <summary>Escapes a cell of a Markdown table.</summary>
    public static string EscapeCell(string text) => string.Concat(text.Select(c => c switch
    {
        '&' => "&amp;",
        '<' => "&lt;",
        _ when char.IsControl(c) => " ",
        _ when char.IsAscii(c) && char.IsPunctuation(c) || c is '|' or '`' or '~' or '$' or '^' or '+' or '=' or '>' => $"\\{c}",
        _ => c.ToString(),
    }));

    private static string EscapeMessage(string text) =>
        text.Replace("%", "%25", StringComparison.Ordinal).Replace("\r", "%0D", StringComparison.Ordinal).Replace("\n", "%0A", StringComparison.Ordinal);

    private static string EscapeProperty(string text) =>
        EscapeMessage(text).Replace(":", "%3A", StringComparison.Ordinal).Replace(",", "%2C", StringComparison.Ordinal);
}
