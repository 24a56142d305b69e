namespace TestRunner;

internal enum Outcome
{
    Passed,
    Failed,
    Skipped,
}

/// <summary>The result of one test, or of one row of a theory.</summary>
/// <param name="Name">The name, with the arguments of a row.</param>
/// <param name="Method">The fully qualified name that selects it.</param>
/// <param name="Outcome">How it ended.</param>
/// <param name="Message">Why it failed or was skipped.</param>
/// <param name="StackTrace">Where it failed.</param>
/// <param name="Output">What it wrote.</param>
internal sealed record TestResult(string Name, string Method, Outcome Outcome, string Message, string StackTrace, string Output)
{
    public TimeSpan Duration { get; init; }

    public string Summary => $"{Name}: {Message.Trim().Split('\n')[0].TrimEnd()}";

    public string Details => string.Join('\n', ((string[])[Message, StackTrace, Output]).Where(part => part.Length > 0));
}

/// <summary>One run of <c>dotnet test</c>.</summary>
/// <param name="Assembly">The test assembly.</param>
/// <param name="Results">The tests that have ended.</param>
/// <param name="Problem">What went wrong apart from failed tests, such as a crash of the test host. No rerun makes up for it.</param>
/// <param name="Log">The console output.</param>
/// <param name="Duration">How long it took.</param>
internal sealed record AssemblyRun(
    FileInfo Assembly, IReadOnlyList<TestResult> Results, string? Problem, IReadOnlyList<string> Log, TimeSpan Duration)
{
    private const int ShownFailures = 5;
    private const int ShownLines = 40;

    /// <summary>The CPU time of all its processes, servers included. That of containers belongs to their engine.</summary>
    public TimeSpan CpuTime { get; init; }

    public string Name => Path.GetFileNameWithoutExtension(Assembly.Name);

    public IReadOnlyList<TestResult> this[Outcome outcome] => [.. Results.Where(result => result.Outcome == outcome)];

    /// <summary>Returns the first failures, and after a problem the end of the log.</summary>
    public IEnumerable<string> DescribeFailures() =>
    [
        .. this[Outcome.Failed].Take(ShownFailures).SelectMany(
            failure => failure.Details.Split('\n').Take(ShownLines).Select(line => $"    {line}").Prepend($"  Failed {failure.Name}")),
        .. Problem is null ? [] : Log.TakeLast(ShownLines).Select(line => $"    {line}").Prepend($"  Aborted: {Problem}"),
    ];
}
