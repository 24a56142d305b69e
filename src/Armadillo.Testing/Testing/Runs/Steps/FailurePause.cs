using Armadillo.Testing.FailureData;
using Armadillo.Testing.Native;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.Runs;

/// <summary>Keeps the servers of a failed test as they are until somebody has looked at them, when the options ask for it.</summary>
internal static class FailurePause
{
    private static readonly TimeSpan _timeout = TimeSpan.FromHours(1);

    public static async Task WaitAsync(TopologyLease lease)
    {
        if (lease.TestBed.Options.LivePage != LivePageMode.PauseOnFailure || lease.TestBed.Reports.Page is not { } page)
        {
            return;
        }

        using var commands = new ConnectCommandLines(lease.Topology.Workspace.Directory);
        var text = $"[{lease.Topology.Name}] {lease.Test.Name} failed and waits. "
            + $"Look at {page.Address}, then run: armadillo continue";
        foreach (var (source, reader) in ListReaders(lease))
        {
            if (reader.GetConnectCommand() is { } command)
            {
                text += $"{Environment.NewLine}  connect to {source}: {await commands.WriteAsync(command).ConfigureAwait(false)}";
            }
        }

        // The wait begins first, so that whoever has read the message can end it.
        var wait = page.WaitForContinueAsync(_timeout);
        ConsoleLine.WriteAlways(text);
        await wait.ConfigureAwait(false);
    }

    private static IEnumerable<(string Source, RecordReader Reader)> ListReaders(TopologyLease lease) => lease.ChangedRows
        .ListResourceReaders().Select(entry => ($"its {entry.Factory.Type.Name}", entry.Reader))
        .Concat(lease.ChangedRows.ListServerReaders());
}
