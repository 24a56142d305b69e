using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>The test beds that a set-up has entered. Its class may keep them between its tests, and lend them to each test.</summary>
internal sealed class SetUpHolds(LeaseQueue queue)
{
    private readonly Lock _lock = new();
    private readonly HashSet<TestBed> _held = [];

    /// <summary>The test beds that a running test has entered, and lets the set-up use.</summary>
    private readonly HashSet<TestBed> _borrowed = [];
    private bool _isKeeping = true;

    public bool IsEmpty
    {
        get
        {
            lock (_lock)
            {
                return _held.Count == 0;
            }
        }
    }

    public bool Contains(TestBed testBed)
    {
        lock (_lock)
        {
            return _held.Contains(testBed);
        }
    }

    public bool IsBorrowed(TestBed testBed)
    {
        lock (_lock)
        {
            return _borrowed.Contains(testBed);
        }
    }

    public void Borrow(TestBed testBed)
    {
        lock (_lock)
        {
            _borrowed.Add(testBed);
        }
    }

    /// <summary>Waits for a test bed, unless that would be a deadlock.</summary>
    public async Task<bool> TryEnterAsync(TestBed testBed)
    {
        var hasEntered = await queue.TryEnterAloneAsync(this, testBed.Access, CancellationToken.None).ConfigureAwait(false);
        if (hasEntered)
        {
            lock (_lock)
            {
                _held.Add(testBed);
            }
        }

        return hasEntered;
    }

    /// <summary>Enters a test bed if it is free.</summary>
    public bool TryEnterNow(TestBed testBed)
    {
        lock (_lock)
        {
            return testBed.Access.TryEnter() && Add(testBed);
        }
    }

    /// <summary>Takes a test bed that the caller has to itself, and would otherwise leave.</summary>
    /// <returns>False when the caller must leave it.</returns>
    public bool TryKeep(TestBed testBed)
    {
        lock (_lock)
        {
            return _isKeeping && Add(testBed);
        }
    }

    /// <summary>Passes a test bed on to the caller, who must leave it.</summary>
    /// <returns>False when it is not held.</returns>
    public bool TryTake(TestBed testBed)
    {
        lock (_lock)
        {
            queue.Forget(this, testBed.Access);
            return _held.Remove(testBed);
        }
    }

    public void Leave(TestBed testBed)
    {
        if (TryTake(testBed))
        {
            testBed.Leave();
        }
    }

    /// <summary>Leaves what a test will not take. If it must wait for anything, that is all, so that it takes test beds in order.</summary>
    public void LeaveUnlessAllHeld(IReadOnlyCollection<TestBed> wanted)
    {
        lock (_lock)
        {
            var unwanted = wanted.All(_held.Contains) ? _held.Except(wanted) : _held;
            unwanted.ToList().ForEach(Leave);
        }
    }

    /// <summary>Refuses the test beds that tests return from now on.</summary>
    public void StopKeeping()
    {
        lock (_lock)
        {
            _isKeeping = false;
        }
    }

    private bool Add(TestBed testBed)
    {
        queue.Remember(this, testBed.Access);
        return _held.Add(testBed);
    }
}
