using System.Collections.Concurrent;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Ownership;

/// <summary>
/// Holds back the tests that are checked for leftovers while a set-up runs on servers without a reset. The access is shared, because other
/// set-ups and tests with isolated resources remove nothing.
/// </summary>
/// <param name="holder">Identifies the set-up in the queue.</param>
/// <param name="queue">Ends a wait that would be a deadlock.</param>
internal sealed class LeftoverTurns(object holder, LeaseQueue queue)
{
    private readonly ConcurrentDictionary<TestBed, StallWatch> _entered = [];

    /// <summary>Waits for the running test. A set-up that gets no turn, or stalls, goes on as a visitor of the topology.</summary>
    public async Task EnterAsync(TestBed testBed)
    {
        if (_entered.ContainsKey(testBed))
        {
            return;
        }

        var hasEntered = await queue.TryEnterAsync(
            holder, testBed.Access, canYield: true, token => testBed.Access.EnterAsync(isShared: true, token), CancellationToken.None)
            .ConfigureAwait(false);
        if (hasEntered)
        {
            _entered[testBed] = new StallWatch(testBed, _ => LeaveAsync(testBed));
        }
    }

    public async Task LeaveAsync(TestBed testBed)
    {
        if (_entered.TryRemove(testBed, out var watch))
        {
            await watch.DisposeAsync().ConfigureAwait(false);
            queue.Forget(holder, testBed.Access);
            testBed.Leave();
        }
    }

    public Task LeaveAllAsync() => Task.WhenAll(_entered.Keys.Select(LeaveAsync));
}
