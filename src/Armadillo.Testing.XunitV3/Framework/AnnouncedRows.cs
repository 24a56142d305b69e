using System.Diagnostics;

namespace Armadillo.Testing.Adapters;

/// <summary>
/// Follows the tests that another library's test case announces, and notices one that has run in the scope of another. The adapters for
/// xUnit v2 and v3 both compile this file.
/// </summary>
/// <param name="displayName">The name of the test case.</param>
/// <param name="testCaseType">Its class.</param>
internal sealed class AnnouncedRows(string displayName, Type testCaseType)
{
    private int _count;
    private int _runningCount;
    private long _startTimestamp;
    private bool _usesServers;

    /// <summary>Whether the current test has run in the scope of another one.</summary>
    private bool _hasSharedScope;

    /// <summary>Notes that a test has been announced.</summary>
    /// <returns>Whether it follows another that has finished, so that it needs a new scope and can get one.</returns>
    public bool Add()
    {
        var isAnotherRunning = _runningCount > 0;
        _count++;
        _runningCount++;
        _hasSharedScope |= isAnotherRunning;
        return _count > 1 && !isAnotherRunning;
    }

    /// <summary>Notes that the runner may start the test now.</summary>
    public void OnReady() => _startTimestamp = Stopwatch.GetTimestamp();

    /// <summary>A test that took longer than the time since its announcement has run before it.</summary>
    public void OnResult(decimal seconds) =>
        _hasSharedScope |= _count > 1 && (double)seconds > Stopwatch.GetElapsedTime(_startTimestamp).TotalSeconds;

    public void OnFinished() => _runningCount--;

    /// <summary>Ends the scope of a test, and returns what fails the test besides its own failure.</summary>
    public async Task<List<Exception>> EndScopeAsync(TestScope scope, TestOutcome outcome, Exception? failure)
    {
        _usesServers |= scope.UsesServers;
        List<Exception> problems = [.. await scope.EndAsync(failure is null ? outcome : TestOutcome.Failed, failure).ConfigureAwait(false)];
        if (_hasSharedScope && _usesServers)
        {
            problems.Add(new InvalidOperationException(
                $"The rows of {displayName} ran without a reset between them, because {testCaseType.Name} does not "
                + "announce them one by one. Use [Theory], or rows that xUnit can serialize."));
        }

        _hasSharedScope = false;
        return problems;
    }
}
