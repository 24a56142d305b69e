using System.ComponentModel;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Events;

namespace Armadillo.Testing.Kits;

/// <summary>Undoes something once. Handles of what a test does to its servers, such as <see cref="Fault"/>, pass their calls on to it.</summary>
/// <param name="events">The log of the topology.</param>
/// <param name="describe">Says what is undone.</param>
/// <param name="undoAsync">Undoes it. What has ended with the process of a server needs nothing more.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class UndoHandle(EventLog events, Func<string> describe, Func<CancellationToken, Task> undoAsync) : IAsyncDisposable
{
    private readonly SemaphoreSlim _lock = new(1, 1);
    private volatile bool _isUndone;

    /// <summary>Whether <see cref="DisposeAsync"/> never throws, also outside of tests. Default: no.</summary>
    public bool DisposesQuietly { get; init; }

    /// <summary>Whether it was undone.</summary>
    public bool IsUndone => _isUndone;

    /// <summary>Undoes it, unless that has been done. After a failure, the next call tries again.</summary>
    public async Task UndoAsync(CancellationToken cancellationToken)
    {
        using var turn = await _lock.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (!_isUndone)
        {
            await undoAsync(cancellationToken).ConfigureAwait(false);
            _isUndone = true;
        }
    }

    /// <summary>
    /// Undoes it. When that fails during a test, the cleanup after the test tries again and reports it: an exception here would replace that of the test.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            await UndoAsync(CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception e) when (DisposesQuietly || events.CurrentTest is not null)
        {
            events.Append(new Note($"not undone yet: {describe()}: {e.Message}"));
        }
    }
}
