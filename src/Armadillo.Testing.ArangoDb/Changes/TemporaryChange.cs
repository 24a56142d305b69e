using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb;

/// <summary>A change to running servers, for example maintenance mode. It is undone when this is disposed, at the latest after the test.</summary>
public sealed class TemporaryChange : IAsyncDisposable
{
    private readonly UndoHandle _undo;

    /// <param name="events">The log of the topology.</param>
    /// <param name="description">The change in words.</param>
    /// <param name="undoAsync">Undoes it.</param>
    internal TemporaryChange(EventLog events, string description, Func<CancellationToken, Task> undoAsync)
    {
        Description = description;
        _undo = new UndoHandle(events, () => description, undoAsync) { DisposesQuietly = true };
    }

    /// <summary>The change in words.</summary>
    public string Description { get; }

    /// <summary>Whether the change was undone.</summary>
    public bool IsUndone => _undo.IsUndone;

    /// <summary>Undoes the change and waits until the servers have done it.</summary>
    /// <exception cref="ArangoRequestException">A server refused or did not respond.</exception>
    public Task UndoAsync(CancellationToken cancellationToken = default) => _undo.UndoAsync(cancellationToken);

    /// <summary>
    /// Undoes the change. Does not throw, so that the exception of a failed test is not lost: with a fixture, the cleanup after the test
    /// tries again and reports a failure.
    /// </summary>
    public ValueTask DisposeAsync() => _undo.DisposeAsync();

    /// <inheritdoc/>
    public override string ToString() => Description;
}
