using System.Globalization;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Hints;

namespace Armadillo.Testing.TestBeds;

/// <summary>
/// Makes each start of a run wait while its estimated memory, or a network of the container engine, is not free. When no other servers of
/// the run are going to stop, one start at a time goes on with a warning.
/// </summary>
/// <param name="time">Measures the waits.</param>
/// <param name="getFreeMemory">Returns the free memory in bytes.</param>
/// <param name="tryFreeMemoryAsync">Stops an unused topology, and returns whether there was one.</param>
internal sealed class StartAdmission(TimeProvider time, Func<long> getFreeMemory, Func<Task<bool>> tryFreeMemoryAsync)
{
    private static readonly TimeSpan _pollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Classes that run no test for so long may need the worker that a waiting start blocks.</summary>
    private static readonly TimeSpan _stallTimeout = TimeSpan.FromSeconds(10);

    /// <summary>A test that takes so long may itself be waiting for the start, through a lock of the user.</summary>
    private static readonly TimeSpan _longTestTimeout = TimeSpan.FromMinutes(2);

    private readonly Lock _lock = new();

    /// <summary>For each waiting test bed, the tests and classes that wait with it.</summary>
    private readonly Dictionary<TestBed, List<object>> _waiting = [];
    private readonly HashSet<TestBed> _starting = [];
    private readonly HashSet<TestBed> _running = [];
    private TaskCompletionSource _changed = CreateSource();

    /// <summary>What the servers that can stop were last seen to do, and since when.</summary>
    private Activity _activity;
    private long _activityTimestamp;

    public ResourceLedger Ledger { get; } = new();

    /// <summary>Waits until a start may begin. Dispose the result when the start has ended.</summary>
    public async Task<IDisposable> AdmitAsync(TestBed testBed, CancellationToken cancellationToken)
    {
        var begin = time.GetTimestamp();
        var cause = TimeLoss.NoMemory;
        try
        {
            while (AdmitOrFindShortage(testBed) is { } shortage)
            {
                cause = shortage;
                var hasFreed = await tryFreeMemoryAsync().ConfigureAwait(false);
                if (!hasFreed && !await WaitOrForceAsync(testBed, cancellationToken).ConfigureAwait(false))
                {
                    break;
                }
            }
        }
        finally
        {
            if (StopWaiting(testBed))
            {
                testBed.Summary?.AddWait(testBed.FixtureName, cause, -testBed.Order, time.GetElapsedTime(begin));
            }
        }

        return CreatePermit(testBed);
    }

    /// <summary>Keeps the memory of a running topology for the one that replaces it. Dispose the result when that has started.</summary>
    public IDisposable KeepMemory(TestBed testBed)
    {
        Change(() => _starting.Add(testBed));
        return CreatePermit(testBed);
    }

    public void NoteStarted(TestBed testBed) => Change(() =>
    {
        _running.Add(testBed);
        Ledger.Add(testBed, testBed.Needs);
    });

    public void NoteStopped(TestBed testBed) => Change(() =>
    {
        _running.Remove(testBed);
        Ledger.Remove(testBed);
    });

    private static TaskCompletionSource CreateSource() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private Disposal CreatePermit(TestBed testBed) => new(() => Change(() => _starting.Remove(testBed)));

    private static string DescribeShortage(TimeLoss shortage, ResourceNeeds needs)
    {
        if (shortage == TimeLoss.NoNetwork)
        {
            return $"this run has {ResourceLedger.MaxNetworks} of the container engine's networks";
        }

        var (bytes, place) = shortage == TimeLoss.NoMemory ? (needs.HostMemory, "") : (needs.EngineMemory, " in the container engine");
        return string.Create(CultureInfo.InvariantCulture, $"the estimated {bytes >> 20} MiB of memory are not free{place}");
    }

    /// <returns>What the start lacks; null when it has been admitted.</returns>
    private TimeLoss? AdmitOrFindShortage(TestBed testBed)
    {
        lock (_lock)
        {
            if (_starting.Contains(testBed))
            {
                return null;
            }

            var needed = _starting.Append(testBed).Sum(other => (double)other.RequiredMemory);
            var shortage = testBed.RequiredMemory > 0 && getFreeMemory() < needed
                ? TimeLoss.NoMemory
                : Ledger.FindEngineShortage([.. _starting.Except(_running).Append(testBed).Select(other => other.Needs)]);
            if (shortage is null)
            {
                _starting.Add(testBed);
            }

            return shortage;
        }
    }

    /// <returns>False when waiting is of no use, and the start has been admitted.</returns>
    private async Task<bool> WaitOrForceAsync(TestBed testBed, CancellationToken cancellationToken)
    {
        Task changed;
        string? obstacle;
        TimeLoss? shortage;
        lock (_lock)
        {
            shortage = AdmitOrFindShortage(testBed);
            if (shortage is null)
            {
                return false;
            }

            if (_waiting.Count == 0)
            {
                _activityTimestamp = time.GetTimestamp();
            }

            _waiting[testBed] = [.. testBed.Owners?.ListWaiters() ?? []];
            changed = _changed.Task;
            obstacle = _starting.Count == 0 ? FindObstacle(testBed) : null;
            if (obstacle is not null)
            {
                _starting.Add(testBed);
            }
        }

        if (obstacle is not null)
        {
            testBed.WarnOnce?.Invoke(
                $"[{testBed.FixtureName}] warning: its servers start although {DescribeShortage(shortage, testBed.Needs)}, "
                + $"because {obstacle}. {shortage.Remedy}");
            return false;
        }

        // Other processes free memory, and classes leave their servers to the pool, without an event.
        await Task.WhenAny(changed, Task.Delay(_pollInterval, time, cancellationToken)).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return true;
    }

    /// <summary>Returns why no memory is going to become free; null while some may.</summary>
    private string? FindObstacle(TestBed testBed)
    {
        if (testBed.Owners is { IsStartedByTest: true })
        {
            return "a running test has started them, and the wait would count against its timeout";
        }

        var waiters = _waiting.Values.SelectMany(list => list).ToHashSet();
        var ending = _running.Where(other => other.Owners?.CanEndWithout(other, waiters) is true).ToList();
        if (ending.Count == 0)
        {
            return "no other servers of this run can stop before them";
        }

        var activity = new Activity(ending.Sum(other => other.Access.EntryCount), ending.Exists(other => other.IsBusy));
        if (activity != _activity)
        {
            _activity = activity;
            _activityTimestamp = time.GetTimestamp();
        }

        var limit = activity.IsBusy ? _longTestTimeout : _stallTimeout;
        return time.GetElapsedTime(_activityTimestamp) < limit
            ? null
            : string.Create(CultureInfo.InvariantCulture, $"no test has begun on the other servers for {limit.TotalSeconds:0} s");
    }

    private bool StopWaiting(TestBed testBed)
    {
        lock (_lock)
        {
            return _waiting.Remove(testBed);
        }
    }

    private void Change(Action change)
    {
        lock (_lock)
        {
            change();
            _activityTimestamp = time.GetTimestamp();
            _changed.SetResult();
            _changed = CreateSource();
        }
    }

    private readonly record struct Activity(long LeaseCount, bool IsBusy);
}

/// <summary>Knows which tests, set-ups and classes keep a test bed running.</summary>
internal interface ITestBedOwners
{
    /// <summary>Whether the calling code, which starts the test bed, belongs to a running test.</summary>
    bool IsStartedByTest { get; }

    /// <summary>Returns those that cannot end before the test bed has started. It is called by the code of that start.</summary>
    IEnumerable<object> ListWaiters();

    /// <summary>Returns whether a running test bed can stop before the end of the run, while those that wait go on waiting.</summary>
    bool CanEndWithout(TestBed testBed, IReadOnlySet<object> waiters);
}
