using System.Diagnostics;

namespace Armadillo.Testing.Sweeps;

/// <summary>Runs the actions of a sweep, and keeps their outcomes until the next reset.</summary>
/// <param name="host">The fixture.</param>
/// <param name="actions">The actions.</param>
/// <param name="coverage">Gets the actions that have not returned.</param>
/// <param name="needsBodies">Whether a verdict compares their results.</param>
internal sealed class SweepActions(
    SweepHost host, IReadOnlyList<Func<CancellationToken, Task>> actions, SweepCoverage coverage, bool needsBodies)
{
    /// <summary>An action that has hung once tends to hang in many runs, so the later ones get less time than the first.</summary>
    private static readonly TimeSpan _minTimeoutAfterHang = TimeSpan.FromSeconds(10);

    private readonly ActionOutcome?[] _outcomes = new ActionOutcome?[actions.Count];
    private readonly Lock _lock = new();
    private TimeSpan _longestDuration;
    private bool _hasHung;

    public int Count => actions.Count;

    /// <summary>Gets a response and its body, and returns whether it is a refusal; null when only the status tells.</summary>
    public Func<HttpResponseMessage, string, bool>? IsRefusal { get; init; }

    /// <summary>Is called before each action.</summary>
    public Action? OnStarting { get; init; }

    /// <summary>Gets the letter of each action that has returned.</summary>
    public Action<char>? OnReturned { get; init; }

    /// <summary>Whether an action has run more than once since the last reset.</summary>
    public bool IsRepeated { get; private set; }

    /// <summary>Whether all are the same action, so that one serial order stands for all.</summary>
    public bool AreCopies => actions.All(action => action == actions[0]);

    /// <summary>Null for an action that has not ended since the last reset.</summary>
    public IReadOnlyList<ActionOutcome?> Outcomes => _outcomes;

    public static char GetLetter(int index) => (char)('A' + index);

    public void Clear()
    {
        Array.Clear(_outcomes);
        IsRepeated = false;
    }

    public async Task<ActionOutcome> RunAsync(int index)
    {
        host.Cost.AddAction();
        OnStarting?.Invoke();
        var start = Stopwatch.GetTimestamp();
        var outcome = await CallAsync(index).ConfigureAwait(false) with { StartTimestamp = start, EndTimestamp = Stopwatch.GetTimestamp() };
        OnReturned?.Invoke(GetLetter(index));
        if (IsRefusal is not null && outcome is { IsSuccess: true, Value: HttpResponseMessage response })
        {
            var body = outcome.Body ?? "";
            await host.CallAsync($"The option {nameof(IsRefusal)}", _ =>
            {
                outcome = outcome with { IsDeclaredRefusal = IsRefusal(response, body) };
                return Task.CompletedTask;
            }).ConfigureAwait(false);
        }

        IsRepeated |= _outcomes[index] is not null;
        return _outcomes[index] = outcome;
    }

    private async Task<ActionOutcome> CallAsync(int index)
    {
        ActionOutcome? outcome = null;
        var (start, limit) = (Stopwatch.GetTimestamp(), CancellationToken.None);
        var name = actions.Count == 1 ? "The action" : $"Action {GetLetter(index)}";
        TimeSpan? timeout = _hasHung ? SweepTiming.Max(_minTimeoutAfterHang, 3 * _longestDuration) : null;
        var failure = await host.TryCallAsync(name, CallActionAsync, timeout).ConfigureAwait(false);
        lock (_lock)
        {
            if (failure is not null && limit.IsCancellationRequested)
            {
                // The timeout looks like an error that the caller got, but the action may only be waiting to do the wrong thing.
                _hasHung = true;
                coverage.AddGap(new SweepGap(GapKind.UnfinishedRun, $"the rest of {host.Step}: {failure.Message}")
                {
                    Observation = "a run in which a copy never responded",
                    Advice = "If the action is only slow, raise TimeoutMultiplier. Otherwise, give the call that hangs a timeout.",
                });
            }
            else
            {
                _longestDuration = SweepTiming.Max(_longestDuration, Stopwatch.GetElapsedTime(start));
            }
        }

        return failure is null ? outcome! : new ActionOutcome(Value: null, failure);

        async Task CallActionAsync(CancellationToken cancellationToken)
        {
            limit = cancellationToken;
            outcome = await ActionOutcome.OfAsync(actions[index](cancellationToken), needsBodies, cancellationToken).ConfigureAwait(false);
        }
    }
}
