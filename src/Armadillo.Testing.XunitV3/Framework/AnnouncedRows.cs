using Armadillo.Testing.Kits;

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

    private static readonly AsyncLocal<AnnouncedRows?> _current = new();

    private int _count;
    private int _runningCount;
    private int _openAttemptCount;
    private bool _usesServers;
    private bool _hasSeenAttempt;
    private bool _managesData;

    /// <summary>Whether a test was announced while the current one was running.</summary>
    private bool _hasOverlap;

    /// <summary>Whether the last test was announced after its attempt had begun, but before that had ended.</summary>
    private bool _isLastAnnouncedInAttempt;

    /// <summary>The same for the test of the current scope, which ends only after the next announcement.</summary>
    private bool _isScopeAnnouncedInAttempt;

    /// <summary>Notes that xUnit is about to call a test method.</summary>
    public static void BeginAttempt()
    {
        TestScope.CountAttempt();
        _current.Value?.AddOpenAttempts(1);
    }

    public static void EndAttempt() => _current.Value?.AddOpenAttempts(-1);

    /// <summary>Makes the attempts of everything that the caller goes on to call count for this test case.</summary>
    public AnnouncedRows Enter() => _current.Value = this;

    /// <summary>Notes that a test has been announced.</summary>
    /// <returns>Whether it follows another that has finished, so that it needs a new scope and can get one.</returns>
    public bool Add()
    {
        var isAnotherRunning = _runningCount > 0;
        _count++;
        _runningCount++;
        _hasOverlap |= isAnotherRunning;
        _isLastAnnouncedInAttempt = Volatile.Read(ref _openAttemptCount) > 0;
        return _count > 1 && !isAnotherRunning;
    }

    public void OnFinished() => _runningCount--;

    /// <summary>Ends the scope of a test, and returns what fails the test besides its own failure.</summary>
    public async Task<List<Exception>> EndScopeAsync(TestScope scope, TestOutcome outcome, Exception? failure)
    {
        var hasRunElsewhere = _count > 1 && scope.AttemptCount == 0 && !_isScopeAnnouncedInAttempt && outcome != TestOutcome.Skipped;
        var hasSharedScope = _hasOverlap;
        _isScopeAnnouncedInAttempt = _isLastAnnouncedInAttempt;
        _hasOverlap = false;
        _usesServers |= scope.UsesServers;
        _managesData |= scope.ManagesItsData;
        _hasSeenAttempt |= scope.AttemptCount > 0;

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
        else if (hasRunElsewhere && outcome == TestOutcome.Passed && !_hasSeenAttempt && !_managesData)
        {
            problems.Add(new InvalidOperationException(
                $"The rows of {displayName} may have run without a reset between them. {testCaseType.Name} does not call xUnit's "
                + "BeforeAfterTestAttribute, so the library cannot see when a row runs. Begin the test with await fixture.ResetAsync(), "
                + "or use [Theory]."));
        }

        return problems;
    }

    private void AddOpenAttempts(int count) => Interlocked.Add(ref _openAttemptCount, count);
}
