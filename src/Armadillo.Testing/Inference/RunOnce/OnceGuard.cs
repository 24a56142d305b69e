using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.Inference;

/// <summary>Static state that lets some code run only once. A run has one object for each, which all set-ups that use it share.</summary>
internal abstract class OnceGuard
{
    private readonly Lock _lock = new();
    private int _claimedRuns;
    private volatile int _generation;

    /// <summary>Identifies it in messages, for example <c>Host._isReady</c>.</summary>
    public abstract string Name { get; }

    /// <summary>Whether the guarded code can write in some other way than by starting an application.</summary>
    public bool MayWrite { get; set; }

    /// <summary>Changes when the state is cleared, after which the code runs again.</summary>
    public int Generation => _generation;

    /// <summary>Whether the guarded code can still run, because it never has or because a cache can get further entries.</summary>
    public bool MayRun => HookBoundary.Get($"read {Name}", ReadMayRun, fallback: false);

    /// <summary>Returns how often the guarded code has run: 0 or 1, or the number of entries in a cache.</summary>
    /// <param name="countsUnfinished">Whether a task counts before it has completed.</param>
    public int CountRuns(bool countsUnfinished) => HookBoundary.Get($"read {Name}", () => ReadRuns(countsUnfinished), fallback: 0);

    /// <summary>Returns true for the first set-up that reports a run.</summary>
    public bool TryClaim(int runs)
    {
        lock (_lock)
        {
            var isNew = runs > _claimedRuns;
            _claimedRuns = Math.Max(runs, _claimedRuns);
            return isNew;
        }
    }

    /// <summary>Begins a new generation if a teardown has cleared the state.</summary>
    public void ForgetIfCleared()
    {
        lock (_lock)
        {
            if (_claimedRuns > 0 && CountRuns(countsUnfinished: true) == 0)
            {
                _claimedRuns = 0;
                _generation++;
            }
        }
    }

    /// <summary>Notes that the calling code is about to send a request.</summary>
    public virtual void NoteRequest()
    {
    }

    protected abstract int ReadRuns(bool countsUnfinished);

    protected abstract bool ReadMayRun();
}

/// <summary>A static initializer. Most only build objects, so it counts only when it has been seen to send a request.</summary>
internal sealed class InitializerGuard(Type type) : OnceGuard
{
    private volatile bool _hasSentRequest;

    public override string Name => $"the static initializer of {type.Name}";

    public override void NoteRequest()
    {
        if (!_hasSentRequest && !StaticFields.IsInitialized(type) && IsInitializerCalling())
        {
            _hasSentRequest = true;
        }
    }

    protected override int ReadRuns(bool countsUnfinished) => _hasSentRequest && StaticFields.IsInitialized(type) ? 1 : 0;

    protected override bool ReadMayRun() => !StaticFields.IsInitialized(type);

    private bool IsInitializerCalling() => CallStack.Read().Any(frame => type.TypeInitializer!.HasSameMetadataDefinitionAs(frame.Method));
}
