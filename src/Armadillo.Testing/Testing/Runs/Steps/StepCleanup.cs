using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>The cleanup after one test on one topology. Its steps share one time limit, and stop at the first crash or failure.</summary>
internal sealed class StepCleanup(TestBed testBed, Topology topology, LeasedTest test)
{
    private CleanupClock? _clock;
    private CrashReport? _crashDuringCleanup;
    private bool _hasFailed;

    /// <summary>The crash that fails the test; null when there is none.</summary>
    public CrashReport? Crash => topology.CrashReports.FirstUnaccepted ?? _crashDuringCleanup;

    /// <summary>False after a crash, or when a part of the cleanup has failed.</summary>
    public bool CanGoOn => !_hasFailed && Crash is null;

    /// <summary>Gives the next part the whole timeout.</summary>
    public void RestartClock() => _clock = null;

    /// <summary>Lets the cleanup go on after its crash has been accepted.</summary>
    public void Resume()
    {
        _crashDuringCleanup = null;
        RestartClock();
    }

    /// <summary>
    /// Runs a part of the cleanup. After a crash, or when an earlier part has failed, the remaining parts are omitted. The next test
    /// then gets a fresh topology or none, unless <c>CrashRecovery</c> resumes this cleanup.
    /// </summary>
    public async Task RunAsync(TestEnd end, string activity, Func<CancellationToken, Task> cleanUpAsync)
    {
        if (!CanGoOn)
        {
            return;
        }

        _clock ??= new CleanupClock(topology, testBed.CleanupTimeout);
        try
        {
            await _clock.RunAsync(activity, cleanUpAsync).ConfigureAwait(false);
        }
        catch (InstanceCrashedException e)
        {
            _crashDuringCleanup = e.Report;
        }
        catch (Exception e)
        {
            OnFailed(end, e);
        }
    }

    private void OnFailed(TestEnd end, Exception cause)
    {
        _hasFailed = true;
        var message = topology.Parts.Secrets.ApplyWithNewFiles(cause.Message);
        if (testBed.NeedsReplacement)
        {
            test.WriteLine($"the cleanup was not completed; the next test gets a fresh topology: {message}");
            return;
        }

        testBed.MarkUnusable($"the cleanup after {test.Name} failed: {message}");
        end.Problems.Add(new TestCleanupException(topology.Name, message, cause));
    }
}
