using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Baselines;

/// <summary>Finds out which servers change while code outside of tests runs.</summary>
internal sealed class ChangeWatch(TopologyBaseline baseline)
{
    /// <summary>The dumps of the servers whose kits cannot tell otherwise.</summary>
    private readonly Dictionary<ServerBaseline, BaselineDump> _dumps = [];

    public TopologyBaseline Baseline => baseline;

    /// <summary>Whether it compares a server with a dump, and so misses what had changed there before it began.</summary>
    public bool UsesDumps => _dumps.Count > 0;

    /// <summary>Begins to watch servers that are at a baseline.</summary>
    public static Task<ChangeWatch> BeginAsync(TopologyBaseline baseline, CancellationToken cancellationToken) =>
        BeginAsync(baseline, needsDump: static hasChanged => hasChanged is null, cancellationToken);

    /// <summary>Begins to watch servers that may have left their baseline already.</summary>
    public static Task<ChangeWatch> BeginFromPresentAsync(TopologyBaseline baseline, CancellationToken cancellationToken) =>
        BeginAsync(baseline, needsDump: static hasChanged => hasChanged is not false, cancellationToken);

    /// <summary>Returns the servers that have changed or may have. Nothing is known about those that a callback resets.</summary>
    public async Task<List<ServerChange>> FindChangesAsync(CancellationToken cancellationToken)
    {
        var changes = new List<ServerChange>();
        foreach (var server in baseline.Captured.Where(server => server is not CallbackBaseline))
        {
            var hasChanged = await HasChangedAsync(server, cancellationToken).ConfigureAwait(false);
            if (hasChanged is not false)
            {
                changes.Add(new ServerChange(server, IsProven: hasChanged is true));
            }
        }

        return changes;
    }

    private static async Task<ChangeWatch> BeginAsync(
        TopologyBaseline baseline, Func<bool?, bool> needsDump, CancellationToken cancellationToken)
    {
        var watch = new ChangeWatch(baseline);
        foreach (var server in baseline.Captured.Intersect(baseline.KitServers))
        {
            try
            {
                if (needsDump(await server.HasChangedAsync(cancellationToken).ConfigureAwait(false)))
                {
                    watch._dumps[server] = new BaselineDump(await server.DumpAsync(cancellationToken).ConfigureAwait(false));
                }
            }
            catch (Exception e) when (e is not InstanceCrashedException && !cancellationToken.IsCancellationRequested)
            {
                // For example, the dump tool is not installed. The server then counts as possibly changed.
            }
        }

        return watch;
    }

    private async Task<bool?> HasChangedAsync(ServerBaseline server, CancellationToken cancellationToken)
    {
        try
        {
            if (_dumps.TryGetValue(server, out var dump))
            {
                return !dump.Matches(await server.DumpAsync(cancellationToken).ConfigureAwait(false));
            }

            return await server.HasChangedAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is not InstanceCrashedException && !cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }
}

/// <summary>A server that is no longer known to be at its baseline.</summary>
/// <param name="Server">The server.</param>
/// <param name="IsProven">False when nothing can show whether it has changed.</param>
internal sealed record ServerChange(ServerBaseline Server, bool IsProven);
