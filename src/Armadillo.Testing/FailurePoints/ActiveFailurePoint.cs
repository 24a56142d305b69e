using System.Globalization;
using Armadillo.FailurePoints;

namespace Armadillo.Testing.FailurePoints;

/// <summary>A failure point that is set. Disposing it clears the point, and lets the callers that it holds continue.</summary>
public sealed class ActiveFailurePoint : IAsyncDisposable
{
    private static readonly TimeSpan _defaultTimeout = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly IFailurePointTarget _target;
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

    internal ActiveFailurePoint(
        string name, Fail fail, IFailurePointTarget target, Func<FailurePointHit, bool> matches, Func<string> explainMiss)
    {
        (Name, Fail, _target, _matches, _explainMiss, _run) = (name, fail, target, matches, explainMiss, target.CurrentRun);
        _random = fail.Probability is var (_, seed) ? new Random(seed) : null;
    }

    /// <summary>Name of the point.</summary>
    public string Name { get; }

    /// <summary>What it does.</summary>
    public Fail Fail { get; }

    /// <summary>How often it has acted. Callers that it has skipped do not count.</summary>
    public int HitCount => Volatile.Read(ref _hitCount);

    /// <summary>Whether it holds a caller, who would go on working after the test.</summary>
    internal bool IsHolding
    {
        get
        {
            lock (_lock)
            {
                return _held.Count > 0;
            }
        }
    }

    /// <summary>Whether it may still act.</summary>
    internal bool IsSet => !_isCleared && (Fail.SurvivesRestarts || _run is null || _run == _target.CurrentRun);

    /// <summary>Waits until it has acted: for a pause, until the callers are held; for a crash, until the process has exited.</summary>
    /// <param name="count">The number of hits since it was set.</param>
    /// <param name="timeout">Default: 30 s; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="TimeoutException">It has acted less often; the message names the points that were passed.</exception>
    public async Task WaitForHitAsync(int count = 1, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        using var limit = _target.GetDeadline(timeout ?? _defaultTimeout).CreateTokenSource(cancellationToken);
        try
        {
            for (var changed = Volatile.Read(ref _changed); HitCount < count; changed = Volatile.Read(ref _changed))
            {
                await changed.Task.WaitAsync(limit.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            var counts = string.Create(CultureInfo.InvariantCulture, $"{HitCount} of {count} times");
            throw new TimeoutException($"The {this} was hit {counts}. {ExplainMiss()}".TrimEnd(), e);
        }
    }

    /// <summary>Lets the caller continue that has been held longest. The point stays set.</summary>
    /// <exception cref="InvalidOperationException">It holds none.</exception>
    public void ReleaseOne()
    {
        lock (_lock)
        {
            var first = _held.FirstOrDefault() ?? throw new InvalidOperationException($"The {this} holds no caller. Wait for a hit first.");
            _held.Remove(first);
            first.SetResult(TestHostClient.Continue);
        }
    }

    /// <summary>Lets all callers continue that it holds now. The point stays set.</summary>
    public void Release() => Release(TestHostClient.Continue);

    /// <summary>Clears the point.</summary>
    public ValueTask DisposeAsync()
    {
        Clear(TestHostClient.Continue);
        return ValueTask.CompletedTask;
    }

    /// <inheritdoc/>
    public override string ToString() => $"failure point '{Name}' of {_target.Name} ({Fail})";

    /// <summary>Says why it has not acted, or not often enough.</summary>
    internal string ExplainMiss() => _passCount == 0 ? _explainMiss()
        : _passCount > _claimCount ? string.Create(CultureInfo.InvariantCulture, $"Its mode let {_passCount - _claimCount} callers pass.")
        : "";

    /// <param name="response">What the callers get that it holds.</param>
    internal void Clear(string response)
    {
        lock (_lock)
        {
            if (!_isCleared)
            {
                _isCleared = true;
                _target.Note($"failure point '{Name}' cleared");
            }

            Release(response);
        }
    }

    /// <summary>Acts on a caller if the name and the mode say so.</summary>
    /// <returns>The response to the caller; null when the point does not act.</returns>
    internal Task<string>? TryAct(FailurePointHit hit, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            _run ??= _target.CurrentRun;
            if (!IsSet || !_matches(hit) || ++_passCount <= Fail.Skips || _claimCount >= Fail.Limit
                || _random?.NextDouble() >= Fail.Probability?.Value)
            {
                return null;
            }

            _claimCount++;
            _target.Note($"failure point '{hit.Name}' hit: {Fail}");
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

    internal static string Compose(string verb, string text) => $"{verb} {Uri.EscapeDataString(text)}";

    private async Task<string> CrashAsync()
    {
        await _target.CrashAsync().ConfigureAwait(false);
        Count();
        return TestHostClient.Continue;
    }

    /// <summary>The caller holds the lock.</summary>
    private async Task<string> HoldAsync(CancellationToken cancellationToken)
    {
        var caller = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        _held.Add(caller);
        try
        {
            var duration = Fail.Action == FailAction.Delay ? Fail.Duration : Timeout.InfiniteTimeSpan;
            return await caller.Task.WaitAsync(duration, _target.Time, cancellationToken).ConfigureAwait(false);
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
