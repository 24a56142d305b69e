using System.Diagnostics.CodeAnalysis;

namespace Armadillo.Testing.ArangoDb.Changes;

/// <summary>
/// The values of settings that temporary changes have replaced. The changes of parallel tests end in any order, so one that ends early
/// hands its values on to the next change of the same setting. That one would otherwise restore what the ended change had set.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore without a wait handle holds nothing that must be released.")]
internal sealed class ReplacedValues<TSetting, TValue>
    where TSetting : notnull
{
    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>The values of each active change, the earliest change first.</summary>
    private readonly List<Dictionary<TSetting, TValue>> _changes = [];

    /// <summary>Applies a change while no other one is applied or undone.</summary>
    /// <param name="replaced">Stands for the change.</param>
    /// <param name="applyAsync">Adds the current values to <paramref name="replaced"/>, and sets the new ones.</param>
    /// <param name="cancellationToken">Cancels the change.</param>
    public Task ApplyAsync(
        Dictionary<TSetting, TValue> replaced, Func<CancellationToken, Task> applyAsync, CancellationToken cancellationToken) =>
        TakeTurnAsync(
            () =>
            {
                _changes.Add(replaced);
                return applyAsync(cancellationToken);
            },
            cancellationToken);

    /// <summary>Undoes a change while no other one is applied or undone.</summary>
    /// <param name="replaced">Stands for the change.</param>
    /// <param name="restoreAsync">Sets the values that <paramref name="replaced"/> has by then.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public Task UndoAsync(
        Dictionary<TSetting, TValue> replaced, Func<CancellationToken, Task> restoreAsync, CancellationToken cancellationToken) =>
        TakeTurnAsync(
            async () =>
            {
                await restoreAsync(cancellationToken).ConfigureAwait(false);
                HandOn(replaced);
            },
            cancellationToken);

    private void HandOn(Dictionary<TSetting, TValue> replaced)
    {
        var laterChanges = _changes.SkipWhile(change => change != replaced).Skip(1).ToList();
        foreach (var (setting, value) in replaced)
        {
            laterChanges.Find(change => change.ContainsKey(setting))?[setting] = value;
        }

        _changes.Remove(replaced);
    }

    private async Task TakeTurnAsync(Func<Task> workAsync, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await workAsync().ConfigureAwait(false);
        }
        finally
        {
            _turn.Release();
        }
    }
}
