namespace Armadillo.Testing.Idle;

/// <summary>
/// Watches what the clients of one server do during one wait for an idle system. A kit derives from this class and registers it with
/// <c>WithActivityProbe</c>.
/// </summary>
public abstract class ActivityProbe : IAsyncDisposable
{
    /// <summary>Reads the current activity. Called about every 25 ms, and only while the server is running.</summary>
    /// <param name="sample">Gets the result.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <remarks>The probe must leave out its own requests. An exception counts as activity, and a timeout reports it.</remarks>
    public abstract Task ReadAsync(ActivitySample sample, CancellationToken cancellationToken);

    /// <summary>Closes the connections of the probe at the end of the wait.</summary>
    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await CloseAsync().ConfigureAwait(false);
    }

    /// <summary>Closes the connections of the probe. The default implementation does nothing.</summary>
    protected virtual ValueTask CloseAsync() => ValueTask.CompletedTask;
}

/// <summary>A probe with what it watches.</summary>
/// <param name="Name">Names the server or application in messages.</param>
/// <param name="Instance">The instance that must be running for the probe to be read; null for a probe that needs none.</param>
/// <param name="Probe">The probe.</param>
internal sealed record WatchedProbe(string Name, Instance? Instance, ActivityProbe Probe);

/// <summary>Gives the core the probes of one kit.</summary>
/// <param name="GetInstances">Returns the servers of the kit in the current topology.</param>
/// <param name="Create">Creates a probe for each of them.</param>
internal sealed record KitProbes(Func<IEnumerable<Instance>> GetInstances, Func<IEnumerable<WatchedProbe>> Create);
