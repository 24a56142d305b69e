using Armadillo.Testing.ArangoDb.FailurePoints;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb;

/// <summary>A failure point that is set, until it is cleared.</summary>
public sealed class FailurePoint : IAsyncDisposable
{
    private readonly TopologyFailurePoints _owner;
    private readonly EventLog _events;
    private volatile UndoHandle _undo;

    internal FailurePoint(TopologyFailurePoints owner, EventLog events, string name, IReadOnlyList<ArangoServer> servers)
    {
        _owner = owner;
        _events = events;
        _undo = CreateUndoHandle();
        Name = name;
        Servers = servers;
    }

    /// <summary>Name in the server's source code.</summary>
    public string Name { get; }

    /// <summary>Servers on which it was set.</summary>
    public IReadOnlyList<ArangoServer> Servers { get; }

    /// <summary>The servers of a running deployment on which somebody else had already set it. It is not cleared there.</summary>
    internal IReadOnlyList<ArangoServer> SetByOthers { get; init; } = [];

    /// <summary>Sets it again for each test; null unless a fixture or the set-up of a class has set it.</summary>
    internal HeldFailurePoint? Held { get; set; }

    /// <summary>Whether the core has the handle, and may clear it as a part of the cleanup after a test.</summary>
    internal bool IsHandleOfCore { get; set; }

    /// <summary>Whether it was cleared on all its servers.</summary>
    public bool IsCleared => _owner.IsCleared(this);

    /// <summary>Clears the failure point on all its servers. Servers that do not run are skipped, because failure points end with their process.</summary>
    /// <exception cref="FailurePointException">A server refused.</exception>
    /// <exception cref="ArangoRequestException">A running server did not respond.</exception>
    public Task ClearAsync(CancellationToken cancellationToken = default) => _undo.UndoAsync(cancellationToken);

    /// <summary>Clears it. Does not throw, so that the exception of a failed test is not lost: with a fixture, the cleanup after the test tries again and reports a failure.</summary>
    public ValueTask DisposeAsync() => _undo.DisposeAsync();

    /// <inheritdoc/>
    public override string ToString() => $"failure point {Name} on {string.Join(", ", Servers.Select(s => s.Name))}";

    /// <summary>Lets the next test clear it, although an earlier one has.</summary>
    internal void AllowClearing() => _undo = CreateUndoHandle();

    private UndoHandle CreateUndoHandle() => new(_events, ToString, token => _owner.ClearAsync(this, token)) { DisposesQuietly = true };
}
