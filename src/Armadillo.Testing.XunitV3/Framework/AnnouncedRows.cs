namespace Armadillo.Testing.Adapters;

/// <summary>
/// Follows the tests that another library's test case announces, and notices one that has run in the scope of another. The evidence is
/// the number of attempts in each scope, which xUnit reports before it calls the test method. The adapters for xUnit v2 and v3 both
/// compile this file.
/// </summary>
/// <param name="displayName">The name of the test case.</param>
/// <param name="testCaseType">Its class.</param>
internal sealed class AnnouncedRows(string displayName, Type testCaseType)
{
    private const string Remedy = "Use [Theory], or rows that xUnit can serialize.";

    private int _count;
    private int _runningCount;
    private bool _usesServers;
    private bool _hasSeenAttempt;
    private bool _hasRepeatedWithoutReset;
    private bool _hasWarned;

    /// <summary>Whether a test was announced while the current one was running.</summary>
    private bool _hasOverlap;

    /// <summary>Notes that a test has been announced.</summary>
    /// <returns>Whether it follows another that has finished, so that it needs a new scope and can get one.</returns>
    public bool Add()
    {
        var isAnotherRunning = _runningCount > 0;
        _count++;
        _runningCount++;
        _hasOverlap |= isAnotherRunning;
        return _count > 1 && !isAnotherRunning;
    }

    public void OnFinished() => _runningCount--;

    /// <summary>Ends the scope of a test, and returns what fails the test besides its own failure.</summary>
    public async Task<List<Exception>> EndScopeAsync(TestScope scope, TestOutcome outcome, Exception? failure, Action<string> writeOutput)
    {
        var hasResultWithoutAttempt = _count > 1 && scope.AttemptCount == 0 && outcome != TestOutcome.Skipped;
        var hasSharedScope = _hasOverlap || (hasResultWithoutAttempt && _hasRepeatedWithoutReset);
        _hasOverlap = false;
        _usesServers |= scope.UsesServers;
        _hasSeenAttempt |= scope.AttemptCount > 0;
        _hasRepeatedWithoutReset |= scope.HasRepeatedWithoutReset;

        List<Exception> problems = [.. await scope.EndAsync(failure is null ? outcome : TestOutcome.Failed, failure).ConfigureAwait(false)];
        if (!_usesServers)
        {
            return problems;
        }

        if (hasSharedScope)
        {
            problems.Add(new InvalidOperationException(
                $"The rows of {displayName} ran without a reset between them, because {testCaseType.Name} does not "
                + $"announce them one by one. {Remedy}"));
        }
        else if (hasResultWithoutAttempt && outcome == TestOutcome.Passed && !_hasSeenAttempt && !_hasWarned)
        {
            _hasWarned = true;
            writeOutput(
                $"warning: the rows of {displayName} may have run without a reset between them. {testCaseType.Name} does not call "
                + $"xUnit's BeforeAfterTestAttribute, so the library cannot see when a row runs. {Remedy}");
        }

        return problems;
    }
}
