using System.Collections.Concurrent;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Ownership;

/// <summary>
/// Keeps the tests that are checked for leftovers from running beside one set-up or teardown, so that their check stays complete. Beside a
/// set-up, the check cannot tell whose a new item is, so it removes only what the test was seen to create, and keeps the rest.
/// </summary>
/// <remarks>
/// Only servers without a reset need this. A checked test needs exclusive access to its test bed, so the set-up pauses those tests by
/// holding shared access. Other set-ups, and tests with isolated resources, still run.
/// <para>
/// The pause is a best effort, because a test and a set-up may be waiting for each other through a lock of the user. The set-up waits only
/// for <see cref="GetTimeLimit"/>, and the pause ends after that time too. The items of the set-up are safe with or without a pause.
/// </para>
/// </remarks>
internal sealed class CheckedTestPause
{
    /// <summary>The test beds to which the set-up holds access, each with the timer that ends its pause.</summary>
    private readonly ConcurrentDictionary<TestBed, ITimer> _endTimers = [];

    public static TimeSpan GetTimeLimit(Topology topology) => TimeSpan.FromSeconds(2) * topology.TimeoutMultiplier;

    /// <summary>Waits for the running test to end, and begins the pause. Returns without a pause if the test takes too long.</summary>
    public async Task BeginIfPossibleAsync(TestBed testBed)
    {
        if (_endTimers.ContainsKey(testBed))
        {
            return;
        }

        var time = testBed.Topology.Parts.Services.Time;
        var limit = GetTimeLimit(testBed.Topology);
        using var wait = new CancellationTokenSource(limit, time);
        try
        {
            await testBed.Access.EnterAsync(isShared: true, wait.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return;
        }

        // The timer starts only after it has been stored, so that End finds it.
        var timer = time.CreateTimer(_ => End(testBed), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _endTimers[testBed] = timer;
        timer.Change(limit, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Lets the checked tests of a test bed run again. Does nothing if they are not paused.</summary>
    public void End(TestBed testBed)
    {
        if (_endTimers.TryRemove(testBed, out var timer))
        {
            timer.Dispose();
            testBed.Access.Leave();
        }
    }

    public void EndAll() => _endTimers.Keys.ToList().ForEach(End);
}
