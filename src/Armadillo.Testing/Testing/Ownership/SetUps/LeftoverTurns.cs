using System.Collections.Concurrent;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Ownership;

/// <summary>
/// Holds back the tests that are checked for leftovers while a set-up runs on servers without a reset. The access is shared, because other
/// set-ups and tests with isolated resources remove nothing.
/// </summary>
/// <remarks>
/// Both the wait and the turn are limited, because either side may be waiting for the other through a lock of the user. A set-up without a
/// turn still keeps its items, as a visitor of the topology.
/// </remarks>
internal sealed class LeftoverTurns
{
    private readonly ConcurrentDictionary<TestBed, ITimer> _turns = [];

    public static TimeSpan GetLimit(Topology topology) => TimeSpan.FromSeconds(2) * topology.TimeoutMultiplier;

    public async Task TryEnterAsync(TestBed testBed)
    {
        if (_turns.ContainsKey(testBed))
        {
            return;
        }

        var time = testBed.Topology.Parts.Services.Time;
        var limit = GetLimit(testBed.Topology);
        using var wait = new CancellationTokenSource(limit, time);
        try
        {
            await testBed.Access.EnterAsync(isShared: true, wait.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return;
        }

        var timer = _turns[testBed] = time.CreateTimer(_ => Leave(testBed), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        timer.Change(limit, Timeout.InfiniteTimeSpan);
    }

    public void Leave(TestBed testBed)
    {
        if (_turns.TryRemove(testBed, out var timer))
        {
            timer.Dispose();
            testBed.Access.Leave();
        }
    }

    public void LeaveAll() => _turns.Keys.ToList().ForEach(Leave);
}
