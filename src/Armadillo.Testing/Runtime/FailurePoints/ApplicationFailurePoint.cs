using Armadillo.FailurePoints;

namespace Armadillo.Testing.FailurePoints;

/// <summary>A point of an application, which asks the test host at each pass.</summary>
internal sealed class ApplicationFailurePoint : ActiveFailurePoint
{
    private readonly Lock _lock = new();
    private readonly Func<FailurePointHit, bool> _matches;
    private readonly Func<string> _explainMiss;
    private readonly HitCounter _counter;
    private readonly List<TaskCompletionSource<string>> _held = [];
    private object? _run;
    private bool _isCleared;

    public ApplicationFailurePoint(
        string name, Fail fail, IFailurePointTarget target, Func<FailurePointHit, bool> matches, Func<string> explainMiss)
        : base(name, fail, target)
    {
        (_matches, _explainMiss, _run) = (matches, explainMiss, target.CurrentRun);
        _counter = new HitCounter(fail);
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
    private protected override int? FinalHits => _counter.Claims;

    private protected override int KnownHits => _counter.Hits;

    private bool IsSet => !_isCleared && (Fail.SurvivesRestarts || _run is null || _run == Target.CurrentRun);

    public override async Task<int> CountHitsAsync(CancellationToken cancellationToken = default)
    {
        // A crash may be under way.
        await WaitCoreAsync(_counter.Claims, cancellationToken).ConfigureAwait(false);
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
            if (!IsSet || !_matches(hit) || !_counter.TryClaim())
            {
                return null;
            }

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
            _counter.Count();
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

    internal override string ExplainMiss() => _counter.Passes == 0 ? _explainMiss() : _counter.DescribeDeclined();

    private protected override Task WaitCoreAsync(int count, CancellationToken cancellationToken) =>
        _counter.WaitAsync(count, cancellationToken);

    private async Task<string> CrashAsync()
    {
        try
        {
            await Target.CrashAsync().ConfigureAwait(false);
            return TestHostClient.Continue;
        }
        finally
        {
            _counter.Count();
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
}
