using System.Collections.Concurrent;
using Armadillo.Testing.CompiledCode;

namespace Armadillo.Testing.Inference;

/// <summary>Notices when one set-up has completed work that runs only once.</summary>
/// <remarks>
/// The guards are read before each HTTP call, and before each database call that emits an activity. A changed guard shows that its work is
/// complete. The baseline that is captured then separates the shared work from the data of the class.
/// </remarks>
/// <param name="findGuards">Reads the code of the set-up. It is called only for a class that uses shared servers.</param>
internal sealed class GuardWatch(Func<IReadOnlyDictionary<OnceGuard, GuardedCode>> findGuards)
{
    private readonly Lazy<IReadOnlyDictionary<OnceGuard, GuardedCode>> _guards = new(findGuards);
    private readonly Lock _lock = new();

    /// <summary>How often the code of each guard had run when the set-up last took or skipped it.</summary>
    private readonly Dictionary<OnceGuard, int> _knownRuns = [];

    /// <summary>The guards that are set before their work, and whose code the set-up has left behind.</summary>
    private readonly ConcurrentDictionary<OnceGuard, bool> _passed = [];

    /// <summary>Whether guarded work is complete, so that the next request is no part of it.</summary>
    public bool HasCompleted => FindCompleted(ServerEffect.None).Count > 0;

    public bool IsEmpty => _guards.Value.Count == 0;

    public bool Contains(OnceGuard guard) => _guards.Value.ContainsKey(guard);

    /// <summary>Returns the guards whose work has been completed since the last call, unless another set-up has reported that.</summary>
    /// <param name="finishedWork">For code that sets its guard first: the kind of work that is known to be over.</param>
    public List<OnceGuard> TakeCompleted(ServerEffect finishedWork)
    {
        var completed = FindCompleted(finishedWork);
        Remember(completed);
        return [.. completed.Where(entry => entry.Guard.TryClaim(entry.Runs)).Select(entry => entry.Guard)];
    }

    /// <summary>Leaves out the work that was completed before the set-up had any servers.</summary>
    public void SkipCompleted(ServerEffect finishedWork) => Remember(FindCompleted(finishedWork));

    /// <summary>Looks at the stack of the set-up's code for the end of work that has set its guard first.</summary>
    public void NoteCaller()
    {
        foreach (var (guard, _) in FindCompleted(ServerEffect.MayWrite))
        {
            if (_guards.Value[guard] is { RemainingWork: not ServerEffect.None } code && code.IsBehindCaller())
            {
                _passed[guard] = true;
            }
        }
    }

    public void ForgetCleared()
    {
        foreach (var guard in _guards.IsValueCreated ? _guards.Value.Keys : [])
        {
            guard.ForgetIfCleared();
        }
    }

    /// <summary>Notes that some code is about to send a request.</summary>
    public void NoteRequest()
    {
        foreach (var guard in _guards.Value.Keys)
        {
            guard.NoteRequest();
        }

        NoteCaller();
    }

    /// <summary>Returns the guards whose work may be running or still to come.</summary>
    public List<KeyValuePair<OnceGuard, GuardedCode>> ListPending() =>
        [.. _guards.Value.Where(entry => entry.Key.MayRun || CountNewRuns(entry.Key) > 0)];

    /// <summary>Returns how many runs the field of a guard shows that have not been taken, whether or not they are complete.</summary>
    public int CountNewRuns(OnceGuard guard)
    {
        var runs = guard.CountRuns(countsUnfinished: true);
        lock (_lock)
        {
            return runs - _knownRuns.GetValueOrDefault(guard);
        }
    }

    /// <summary>Returns the guards whose work is known to be complete, without taking them.</summary>
    public List<OnceGuard> ListCompleted() => FindCompleted(ServerEffect.None).ConvertAll(entry => entry.Guard);

    private void Remember(List<(OnceGuard Guard, int Runs)> completed)
    {
        lock (_lock)
        {
            completed.ForEach(entry => _knownRuns[entry.Guard] = entry.Runs);
            completed.ForEach(entry => _passed.TryRemove(entry.Guard, out _));
        }
    }

    private List<(OnceGuard Guard, int Runs)> FindCompleted(ServerEffect finishedWork)
    {
        var counts = _guards.Value.Where(guard => guard.Value.RemainingWork <= finishedWork || _passed.ContainsKey(guard.Key))
            .Select(guard => (Guard: guard.Key, Runs: guard.Key.CountRuns(countsUnfinished: finishedWork == ServerEffect.MayWrite)))
            .ToList();
        lock (_lock)
        {
            return counts.FindAll(entry => entry.Runs > _knownRuns.GetValueOrDefault(entry.Guard));
        }
    }
}
