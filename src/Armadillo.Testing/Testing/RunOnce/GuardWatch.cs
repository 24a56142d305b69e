using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.RunOnce;

/// <summary>Notices when one set-up has completed work that runs only once.</summary>
/// <param name="findGuards">Reads the code of the set-up. It is called only for a class that uses shared servers.</param>
[SuppressMessage("Design", "CA1001", Justification = "StopListening disposes the listener when the set-up ends.")]
internal sealed class GuardWatch(Func<IReadOnlyDictionary<OnceGuard, GuardedCode>> findGuards)
{
    private readonly Lazy<IReadOnlyDictionary<OnceGuard, GuardedCode>> _guards = new(findGuards);
    private readonly Lock _lock = new();

    /// <summary>How often the code of each guard had run when the set-up last took or skipped it.</summary>
    private readonly Dictionary<OnceGuard, int> _knownRuns = [];

    /// <summary>The guards that are set before their work, and whose code the set-up has left behind.</summary>
    private readonly ConcurrentDictionary<OnceGuard, bool> _passed = [];
    private ActivityListener? _listener;
    private volatile bool _hasStopped;

    /// <summary>Whether guarded work is complete, so that the next request is no part of it.</summary>
    public bool HasCompleted => !_hasStopped && FindCompleted(ServerEffect.None).Count > 0;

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
        foreach (var (guard, _) in _hasStopped ? [] : FindCompleted(ServerEffect.MayWrite))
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

    /// <summary>Listens to the requests that clients trace. A second call does nothing.</summary>
    /// <param name="onRequest">Called before a request is sent while <see cref="HasCompleted"/> is true.</param>
    public void Listen(Action<ActivitySource> onRequest)
    {
        lock (_lock)
        {
            if (_hasStopped || _listener is not null || _guards.Value.Count == 0)
            {
                return;
            }

            _listener = new ActivityListener
            {
                ShouldListenTo = static _ => true,
                Sample = (ref options) =>
                {
                    OnActivity(options.Source, onRequest);
                    return ActivitySamplingResult.None;
                },
            };
            ActivitySource.AddActivityListener(_listener);
        }
    }

    /// <summary>From now on, only <see cref="TakeCompleted"/> finds completed work.</summary>
    public void StopListening()
    {
        lock (_lock)
        {
            _hasStopped = true;
            _listener?.Dispose();
        }
    }

    private void Remember(List<(OnceGuard Guard, int Runs)> completed)
    {
        lock (_lock)
        {
            completed.ForEach(entry => _knownRuns[entry.Guard] = entry.Runs);
            completed.ForEach(entry => _passed.TryRemove(entry.Guard, out _));
        }
    }

    private void OnActivity(ActivitySource source, Action<ActivitySource> onRequest)
    {
        if (LibraryWork.IsCurrent)
        {
            return;
        }

        foreach (var guard in _guards.Value.Keys)
        {
            guard.NoteRequest();
        }

        NoteCaller();
        if (HasCompleted)
        {
            onRequest(source);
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
