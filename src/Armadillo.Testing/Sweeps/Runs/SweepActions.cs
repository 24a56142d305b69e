namespace Armadillo.Testing.Sweeps;

/// <summary>Runs the actions of a sweep, and keeps their outcomes until the next reset.</summary>
/// <param name="host">The fixture.</param>
/// <param name="actions">The actions.</param>
/// <param name="needsBodies">Whether a verdict compares their results.</param>
internal sealed class SweepActions(SweepHost host, IReadOnlyList<Func<CancellationToken, Task>> actions, bool needsBodies)
{
    private readonly ActionOutcome?[] _outcomes = new ActionOutcome?[actions.Count];

    public int Count => actions.Count;

    /// <summary>Whether all are the same action, so that one serial order stands for all.</summary>
    public bool AreCopies => actions.All(action => action == actions[0]);

    /// <summary>Null for an action that has not ended since the last reset.</summary>
    public IReadOnlyList<ActionOutcome?> Outcomes => _outcomes;

    public static char GetLetter(int index) => (char)('A' + index);

    public void Clear() => Array.Clear(_outcomes);

    public async Task<ActionOutcome> RunAsync(int index)
    {
        ActionOutcome? outcome = null;
        var failure = await host.TryCallAsync(
            actions.Count == 1 ? "The action" : $"Action {GetLetter(index)}",
            async token => outcome = await ActionOutcome.OfAsync(actions[index](token), needsBodies, token).ConfigureAwait(false))
            .ConfigureAwait(false);
        return _outcomes[index] = failure is null ? outcome! : new ActionOutcome(Value: null, failure);
    }
}
