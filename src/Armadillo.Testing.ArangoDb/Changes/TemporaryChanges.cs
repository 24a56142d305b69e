using System.Collections.Immutable;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Changes;

/// <summary>The temporary changes of one topology.</summary>
internal sealed class TemporaryChanges(Topology topology)
{
    private ImmutableList<TemporaryChange> _activeChanges = [];

    public ReplacedValues<(ArangoServer Server, string Topic), string> LogLevels { get; } = new();

    public ReplacedValues<string, double> AgencySettings { get; } = new();

    /// <summary>The changes that are in effect, for crash reports.</summary>
    public IEnumerable<string> Describe() => _activeChanges.Select(change => change.Description);

    /// <summary>Applies a change. It is registered first, so that it is undone after the test even if it fails halfway.</summary>
    public async Task<TemporaryChange> ApplyAsync(
        string description,
        Func<CancellationToken, Task> applyAsync,
        Func<CancellationToken, Task> undoAsync,
        CancellationToken cancellationToken)
    {
        topology.ThrowIfTestShares($"The change '{description}'");
        TemporaryChange? change = null;
        change = new TemporaryChange(topology.Events, description, async token =>
        {
            await undoAsync(token).ConfigureAwait(false);
            ImmutableInterlocked.Update(ref _activeChanges, changes => changes.Remove(change!));
            topology.Events.Append(new Note($"undone: {description}"));
        });
        ImmutableInterlocked.Update(ref _activeChanges, changes => changes.Add(change));
        await applyAsync(cancellationToken).ConfigureAwait(false);
        topology.Events.Append(new Note(description));
        return change;
    }

    /// <summary>Says that something on a running deployment is not undone, because somebody else may have done it.</summary>
    public void NoteLeftAlone(string description) =>
        topology.Events.Append(new Note($"{description} is left alone: others may have set it"));

    /// <summary>Returns the servers on which a change must be undone: those that run. Others start with their original settings.</summary>
    /// <exception cref="ArangoRequestException">One is suspended and would keep the change. It is undone after the test, when all servers have been resumed.</exception>
    public static List<ArangoServer> SelectRunning(IEnumerable<ArangoServer> servers) =>
        servers.FirstOrDefault(server => server.State == InstanceState.Suspended) is { } suspendedServer
            ? throw new ArangoRequestException($"A temporary change cannot be undone while {suspendedServer.Name} is suspended; resume it first.")
            : [.. servers.Where(server => server.State == InstanceState.Running)];

    /// <summary>Undoes what a test has not undone, the latest change first.</summary>
    /// <returns>What was undone.</returns>
    /// <exception cref="AggregateException">Some could not be undone.</exception>
    public async Task<IReadOnlyList<string>> UndoAsync(CancellationToken cancellationToken)
    {
        var remainingChanges = _activeChanges.Reverse();
        var failures = new List<Exception>();
        foreach (var change in remainingChanges)
        {
            try
            {
                await change.UndoAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (Exception e) when (!cancellationToken.IsCancellationRequested)
            {
                failures.Add(e);
            }
        }

        return failures.Count == 0 ? [.. remainingChanges.Select(change => $"{change} undone")]
            : throw (failures.Count == 1 ? failures[0] : new AggregateException(failures));
    }
}
