using System.Globalization;
using Armadillo.FailurePoints;

namespace Armadillo.Testing.FailurePoints;

/// <summary>A point of an application, which asks the test host at each pass.</summary>
internal sealed class ApplicationFailurePoint : ActiveFailurePoint
{
    private readonly Lock _lock = new();
    private readonly Func<FailurePointHit, bool> _matches;
    private readonly Func<string> _explainMiss;
    private readonly Random? _random;
    private readonly List<TaskCompletionSource<string>> _held = [];
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private object? _run;
    private int _passCount;
    private int _claimCount;
    private int _hitCount;
    private bool _isCleared;

    public ApplicationFailurePoint(
        string name, Fail fail, IFailurePointTarget target, Func<FailurePointHit, bool> matches, Func<string> explainMiss)
        : base(name, fail, target)
    {
        (_matches, _explainMiss, _run) = (matches, explainMiss, target.CurrentRun);
        _random = fail.Probability is var (_, seed) ? new Random(seed ?? Random.Shared.Next()) : null;
    }

    /// <summary>Whether it holds a caller, who would go on working after the test.</summary>
    public bool IsHolding
    {
        get
        {
            lock (_lock)
            {
                return _held.Count > 0;
            }
        }
    }

    /// <summary>Not by its hits: a crash counts only when the process has exited, and its clients notice that earlier.</summary>
    internal override bool WasMissed => Volatile.Read(ref _claimCount) == 0;

    private protected override int KnownHits => Volatile.Read(ref _hitCount);

    private bool IsSet => !_isCleared && (Fail.SurvivesRestarts || _run is null || _run == Target.CurrentRun);

    public override async Task<int> CountHitsAsync(CancellationToken cancellationToken = default)
    {
        // A crash may be under way.
        await WaitCoreAsync(Volatile.Read(ref _claimCount), cancellationToken).ConfigureAwait(false);
        return KnownHits;
    }

    public override void ReleaseOne()
    {
        lock (_lock)
        {
            var first = _held.FirstOrDefault() ?? throw new InvalidOperationException($"The {this} holds no caller. Wait for a hit first.");
            _held.Remove(first);
            first.SetResult(TestHostClient.Continue);
        }
    }

    public override void Release() => Release(TestHostClient.Continue);

    /// <param name="response">What the callers get that it holds.</param>
    public void Clear(string response)
    {
        lock (_lock)
        {
            if (!_isCleared)
            {
                _isCleared = true;
                Target.Note($"failure point '{Name}' cleared");
            }

            Release(response);
        }
    }

    /// <summary>Acts on a caller if the name and the mode say so.</summary>
    /// <returns>The response to the caller; null when the point does not act.</returns>
    public Task<string>? TryAct(FailurePointHit hit, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            _run ??= Target.CurrentRun;
            if (!IsSet || !_matches(hit) || ++_passCount <= Fail.Skips || _claimCount >= Fail.Limit
                || _random?.NextDouble() >= Fail.Probability?.Value)
            {
                return null;
            }

            _claimCount++;
            Target.Note($"failure point '{hit.Name}' hit: {Fail}");
            if (Fail.Action == FailAction.Crash)
            {
                return Task.Run(CrashAsync, CancellationToken.None);
            }

            var response = Fail.Action switch
            {
                FailAction.Throw => Task.FromResult(Compose(TestHostClient.Throw, Fail.Text ?? $"The failure point '{hit.Name}' was hit.")),
                FailAction.Return => Task.FromResult(Compose(TestHostClient.Return, Fail.Text!)),
                _ => HoldAsync(cancellationToken),
            };
            Count();
            return response;
        }
    }

    public static string Compose(string verb, string text) => $"{verb} {Uri.EscapeDataString(text)}";

    internal override async Task ClearAsync(CancellationToken cancellationToken)
    {
        Clear(TestHostClient.Continue);

        // The cleanup must not find a process that is about to be killed.
        await CountHitsAsync(cancellationToken).ConfigureAwait(false);
    }

    internal override string ExplainMiss() => _passCount == 0 ? _explainMiss()
        : _passCount > _claimCount ? string.Create(CultureInfo.InvariantCulture, $"Its mode let {_passCount - _claimCount} callers pass.")
        : "";

    private protected override async Task WaitCoreAsync(int count, CancellationToken cancellationToken)
    {
        for (var changed = Volatile.Read(ref _changed); KnownHits < count; changed = Volatile.Read(ref _changed))
        {
            await changed.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<string> CrashAsync()
    {
        try
        {
            await Target.CrashAsync().ConfigureAwait(false);
            return TestHostClient.Continue;
        }
        finally
        {
            Count();
        }
    }

    /// <summary>The caller holds the lock.</summary>
    private async Task<string> HoldAsync(CancellationToken cancellationToken)
    {
        var caller = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        _held.Add(caller);
        try
        {
            var duration = Fail.Action == FailAction.Delay ? Fail.Duration : Timeout.InfiniteTimeSpan;
            return await caller.Task.WaitAsync(duration, Target.Time, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return TestHostClient.Continue;
        }
        finally
        {
            lock (_lock)
            {
                _held.Remove(caller);
            }
        }
    }

    private void Release(string response)
    {
        lock (_lock)
        {
            _held.ForEach(caller => caller.SetResult(response));
            _held.Clear();
        }
    }

    private void Count()
    {
        Interlocked.Increment(ref _hitCount);
        Interlocked.Exchange(ref _changed, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
    }
}
