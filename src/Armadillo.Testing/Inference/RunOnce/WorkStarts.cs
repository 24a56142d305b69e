using Armadillo.Testing.CompiledCode;

namespace Armadillo.Testing.Inference;

/// <summary>The guards about whose work one stack has proved something.</summary>
/// <param name="Starting">Their work is the caller, and has written nothing so far.</param>
/// <param name="Uninvolved">Their work has not begun, and the caller is no part of it.</param>
internal sealed record Sighting(List<OnceGuard> Starting, List<OnceGuard> Uninvolved);

/// <summary>
/// Knows how many writes of one set-up are proven to precede the work of each guard. All later ones count as writes of that work.
/// </summary>
/// <remarks>
/// A guard shows when its work ends, but not when it begins. So the stack of a request is compared with the guarded code, which can give
/// two proofs: the request comes from other code, or it is the first call of the work that could write.
/// </remarks>
internal sealed class WorkStarts(GuardWatch guards)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<OnceGuard, int> _earlierWrites = [];

    /// <summary>The guards whose work has been seen on a stack, and is not complete.</summary>
    private readonly HashSet<OnceGuard> _running = [];

    /// <inheritdoc cref="WorkLocator.Locate"/>
    public Sighting Locate(Lazy<List<RunningMethod>> callers, bool mayRunBesideSetUp)
    {
        var sighting = new Sighting([], []);
        foreach (var (guard, code) in guards.ListPending().Where(entry => !IsRunning(entry.Key)))
        {
            var place = code.Locator.Locate(callers.Value, mayRunBesideSetUp);
            if (place == CallerPlace.Outside && guards.CountNewRuns(guard) <= 0)
            {
                sighting.Uninvolved.Add(guard);
            }

            // Code that sets its guard first is counted already. Any further run is earlier work, whose writes must not be dropped.
            var ownRuns = code.RemainingWork == ServerEffect.None ? 0 : 1;
            var isFirstSight = place is CallerPlace.AtStart or CallerPlace.Inside && TryNoteRunning(guard);
            if (isFirstSight && place == CallerPlace.AtStart && guards.CountNewRuns(guard) <= ownRuns)
            {
                sighting.Starting.Add(guard);
            }
        }

        return sighting;
    }

    /// <summary>Notes that the writes so far are not those of the work in a sighting.</summary>
    public void Advance(Sighting sighting, int writeCount)
    {
        var stillWaiting = sighting.Uninvolved.FindAll(guard => !IsRunning(guard) && guards.CountNewRuns(guard) <= 0);
        lock (_lock)
        {
            foreach (var guard in sighting.Starting.Concat(stillWaiting))
            {
                _earlierWrites[guard] = writeCount;
            }
        }
    }

    public bool HasWritten(OnceGuard guard, int writeCount)
    {
        lock (_lock)
        {
            return writeCount > _earlierWrites.GetValueOrDefault(guard);
        }
    }

    /// <summary>Ends the work of a guard. A cache may run it again for its next entry.</summary>
    public void Complete(OnceGuard guard, int writeCount)
    {
        // The work for another entry may be running at the same time, and have made some of the writes.
        if (guards.CountNewRuns(guard) > 0)
        {
            return;
        }

        lock (_lock)
        {
            _running.Remove(guard);
            _earlierWrites[guard] = writeCount;
        }
    }

    private bool IsRunning(OnceGuard guard)
    {
        lock (_lock)
        {
            return _running.Contains(guard);
        }
    }

    private bool TryNoteRunning(OnceGuard guard)
    {
        lock (_lock)
        {
            return _running.Add(guard);
        }
    }
}
