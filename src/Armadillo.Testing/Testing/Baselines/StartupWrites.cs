using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Baselines;

/// <summary>The lines that the startup of an application adds to the dumps of some servers.</summary>
internal sealed class StartupWrites
{
    private readonly TopologyBaseline _baseline;

    /// <summary>The dumps before the startup. A server that was at its baseline has none.</summary>
    private readonly Dictionary<string, IReadOnlyList<string>> _before;
    private Dictionary<string, List<string>> _added = [];

    private StartupWrites(TopologyBaseline baseline, Dictionary<string, IReadOnlyList<string>> before) =>
        (_baseline, _before) = (baseline, before);

    public static async Task<StartupWrites> WatchAsync(TopologyBaseline baseline) =>
        new(baseline, await DumpAsync(baseline, MayHaveChangedAsync).ConfigureAwait(false));

    /// <summary>Ends the watch, and returns whether the startup may have written something.</summary>
    public async Task<bool> EndAsync()
    {
        var after = await DumpAsync(_baseline, MayHaveChangedAsync).ConfigureAwait(false);
        _added = after.Select(dump => (dump.Key, Lines: DumpDifference.Subtract(dump.Value, _before.GetValueOrDefault(dump.Key, [])).ToList()))
            .Where(added => added.Lines.Count > 0).ToDictionary();
        _before.Clear();
        return _added.Count > 0;
    }

    /// <summary>Returns whether servers that are at a baseline lack any of the lines. A reset keeps some things, such as queues.</summary>
    public async Task<bool> AreMissingAsync(TopologyBaseline baseline)
    {
        var present = await DumpAsync(baseline, server => Task.FromResult(_added.ContainsKey(server.Instance.Name))).ConfigureAwait(false);
        return present.Any(dump => DumpDifference.Subtract(_added[dump.Key], dump.Value).Any());
    }

    private static async Task<bool> MayHaveChangedAsync(ServerBaseline server) =>
        await server.HasChangedAsync(CancellationToken.None).ConfigureAwait(false) is not false;

    private static async Task<Dictionary<string, IReadOnlyList<string>>> DumpAsync(
        TopologyBaseline baseline, Func<ServerBaseline, Task<bool>> includesAsync)
    {
        var dumps = new Dictionary<string, IReadOnlyList<string>>();
        foreach (var server in baseline.Captured.Intersect(baseline.KitServers).Where(server => server.Instance.State == InstanceState.Running))
        {
            try
            {
                if (await includesAsync(server).ConfigureAwait(false))
                {
                    dumps[server.Instance.Name] = await server.DumpAsync(CancellationToken.None).ConfigureAwait(false);
                }
            }
            catch (Exception)
            {
                // The dump tool may not be installed. A crash is reported as such.
            }
        }

        return dumps;
    }
}
