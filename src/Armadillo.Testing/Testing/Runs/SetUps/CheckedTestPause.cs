using System.Collections.Concurrent;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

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
/// <para>
/// The tests that are checked wait for a set-up or teardown that may know the address, for up to 2 s times <c>TimeoutMultiplier</c>. They
/// do not wait for code that first asks for the address while it runs.
/// </para>
/// <para>
/// If a test still overlaps with a set-up, its leftovers do not fail it. The check removes only what the test has created with the kit's
/// methods, or with an <c>HttpClient</c> request whose JSON body names the item and is not a stream. Items are matched by name, so a set-up
/// must not use the names of a running test. Other leftovers, such as a transaction, stay with all that they may depend on.
/// </para>
/// <para>
/// In a parallel MSTest run, a <c>[ClassInitialize]</c> that fails, or belongs to a plain <c>[TestClass]</c>, overlaps with all later
/// tests. A <c>[ClassCleanup]</c> counts as running for 2 s after it has used the fixture or its clients.
/// </para>
/// <para>
/// Some code is invisible if it uses a driver with a stored address: the set-ups that <c>SetUpScope</c> lists, and a test that has no
/// access to the fixture.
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
